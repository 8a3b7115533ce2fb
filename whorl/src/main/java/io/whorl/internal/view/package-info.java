/**
 * Views, which keep a copy of a bucket on the heap. Entry class: {@link io.whorl.internal.view.LiveView}.
 *
 * <p>Invariant: the application's code runs only on its callers' threads, on the feed's thread, or on the thread of a view's
 * subscription.
 */
package io.whorl.internal.view;
