package carousel.service.sam.internal.io;

import carousel.common.file.AtomicFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/** Writes the files that applications and guards read. */
public final class StateFiles {
    private StateFiles() {}

    /**
     * Replaces a file atomically, because an application may have it open. A file that already has this content is not
     * written, so the supervisor also starts on a full disk.
     */
    public static void update(Path file, byte[] content) throws IOException {
        if (Files.isRegularFile(file) && Arrays.equals(Files.readAllBytes(file), content)) {
            return;
        }
        AtomicFiles.writeVolatile(file, content);
    }
}
