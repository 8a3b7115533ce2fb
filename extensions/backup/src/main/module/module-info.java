/** Resolves Jackson for a modular application. */
open module io.whorl.backup {
    requires com.fasterxml.jackson.core;
    requires transitive io.whorl;
    requires org.slf4j;

    exports io.whorl.backup;
    exports io.whorl.backup.bucket to io.whorl.cli;
}
