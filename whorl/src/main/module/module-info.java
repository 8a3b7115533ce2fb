/**
 * Lets a modular application declare only {@code requires io.whorl}. Without this descriptor, nothing would require the
 * libraries that are explicit modules, so they would not be resolved.
 *
 * <p>This file is kept apart from the other sources. Otherwise Maven would compile all of them as a module, and would
 * fail to find the required modules in a build that has not packaged jars.
 */
open module io.whorl {
    requires io.netty.handler;
    requires io.netty.transport.classes.epoll;
    requires transitive io.whorl.core;
    requires io.whorl.storage;
    requires io.whorl.transport;
    requires static jdk.jfr;
    requires jdk.unsupported;
    requires org.slf4j;
    requires rocksdbjni;

    exports io.whorl;
    exports io.whorl.internal;
    exports io.whorl.internal.bucket;
    exports io.whorl.internal.catalog;
    exports io.whorl.internal.changes;
    exports io.whorl.internal.client;
    exports io.whorl.internal.handle;
    exports io.whorl.internal.host;
    exports io.whorl.internal.lane;
    exports io.whorl.internal.node;
    exports io.whorl.internal.platform;
    exports io.whorl.internal.raw;
    exports io.whorl.internal.register;
    exports io.whorl.internal.request;
    exports io.whorl.internal.scan;
    exports io.whorl.internal.status;
}
