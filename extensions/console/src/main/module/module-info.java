/** Resolves Jackson and the JDK's HTTP server for a modular application. */
open module io.whorl.console {
    requires com.fasterxml.jackson.core;
    requires transitive io.whorl;
    requires jdk.httpserver;
    requires org.slf4j;

    exports io.whorl.console;
}
