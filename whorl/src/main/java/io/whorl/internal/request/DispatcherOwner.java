package io.whorl.internal.request;

/** A node, a client or a handle. Code that is built on the public API finds the dispatcher through this interface. */
public interface DispatcherOwner {

    /** Returns the dispatcher of this object's requests. */
    RequestDispatcher requests();
}
