/** Resolves Jackson 2 for a modular application. An application with a Jackson 3 mapper requires that library itself. */
open module io.whorl.json {
    requires transitive com.fasterxml.jackson.databind;
    requires com.fasterxml.jackson.datatype.jdk8;
    requires com.fasterxml.jackson.datatype.jsr310;
    requires transitive io.whorl;
    requires static java.sql;
    requires static tools.jackson.databind;

    exports io.whorl.json;
}
