package io.whorl.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.Whorl;
import io.whorl.api.AccessDeniedException;
import io.whorl.api.Codec;
import io.whorl.support.Waits;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExportTest {
    @Test
    void does_not_need_the_right_to_watch(@TempDir Path directory) {
        try (Whorl node =
                Whorl.builder().requestTimeout(Waits.LIMIT).partitions(1).start()) {
            node.bucket("carts", Codec.utf8(), Codec.utf8()).put("alice", "book");
            Whorl reader = (Whorl) Proxy.newProxyInstance(
                    Whorl.class.getClassLoader(), new Class<?>[] {Whorl.class}, (proxy, method, arguments) -> {
                        if (method.getName().equals("status")) {
                            throw new AccessDeniedException("no right to watch");
                        }
                        return method.invoke(node, arguments);
                    });

            assertThat(Export.of(reader).bucket("carts", directory.resolve("carts.csv")))
                    .isOne();
        }
    }
}
