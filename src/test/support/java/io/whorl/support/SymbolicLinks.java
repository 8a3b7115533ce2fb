package io.whorl.support;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.condition.OS;

/** Creates symbolic links for tests. */
public final class SymbolicLinks {
    private SymbolicLinks() {}

    /** Creates a link and returns it. Skips the test if Windows rejects the link, as it does for an ordinary account. */
    public static Path create(Path link, Path target) throws IOException {
        try {
            Files.createSymbolicLink(link, target);
        } catch (FileSystemException e) {
            Assumptions.assumeFalse(OS.WINDOWS.isCurrentOs(), e::getMessage);
            throw e;
        }
        Assumptions.assumeTrue(Files.isSymbolicLink(link), "no link was created, although Wine reports success");
        return link;
    }
}
