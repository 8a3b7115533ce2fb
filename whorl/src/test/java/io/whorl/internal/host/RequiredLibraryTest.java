package io.whorl.internal.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.StartFailedException;
import org.junit.jupiter.api.Test;

/** Tests that a linkage error is explained by naming the library, the versions found and the version required. */
class RequiredLibraryTest {
    @Test
    void a_missing_method_is_explained_by_the_versions_of_its_library() {
        LinkageError error = new NoSuchMethodError("'void io.netty.buffer.ByteBuf.fold()'");
        assertThat(RequiredLibrary.explain(error))
                .hasCause(error)
                .hasMessageContaining("needs Netty 4.1 or 4.2")
                .hasMessageMatching("(?s).*provides netty-buffer-4[^ ]*\\.jar, .*netty-transport-4.*")
                .hasMessageContaining("io.netty:netty-bom")
                .hasMessageContaining("fold()");
    }

    @Test
    void a_missing_class_or_a_failed_initialization_is_explained_too() {
        assertThat(RequiredLibrary.explain(new NoClassDefFoundError("org/slf4j/event/KeyValuePair")))
                .hasMessageContaining("needs SLF4J 2");
        ExceptionInInitializerError error =
                new ExceptionInInitializerError(new NoSuchFieldError("org.rocksdb.Cache.none"));
        assertThat(RequiredLibrary.explain(error))
                .hasMessageContaining(
                        "needs RocksDB (rocksdbjni) 9.7 or newer, but the application provides rocksdbjni-");
    }

    @Test
    void a_native_method_is_attributed_by_its_stack_trace() {
        UnsatisfiedLinkError error = new UnsatisfiedLinkError("'long newCache()'");
        error.setStackTrace(new StackTraceElement[] {new StackTraceElement("org.rocksdb.LRUCache", "newCache", "", 1)});
        assertThat(RequiredLibrary.explain(error)).hasMessageContaining("needs RocksDB");
    }

    @Test
    void a_minimal_java_runtime_may_lack_a_module() {
        assertThat(RequiredLibrary.explain(new NoClassDefFoundError("java/util/logging/Logger")))
                .hasMessageContaining("has no java/util/logging/Logger")
                .hasMessageContaining("java.logging");
    }

    @Test
    void an_error_of_any_other_library_is_quoted() {
        StartFailedException failure = RequiredLibrary.explain(new NoClassDefFoundError("com/example/Absent"));
        assertThat(failure).hasMessageContaining("a class is missing").hasMessageContaining("com/example/Absent");
    }
}
