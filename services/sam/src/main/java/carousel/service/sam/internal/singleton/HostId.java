package carousel.service.sam.internal.singleton;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.UUID;

/** Names a state directory during one boot. A copy of the directory or of the machine's disk gets another id. */
public final class HostId {
    private HostId() {}

    /** Returns the id, which is never 0. Returns a random one if the host does not show its boot. */
    static long of(Path directory) {
        UUID id;
        try {
            String text = Files.readAllLines(Path.of("/proc/sys/kernel/random/boot_id")) + " "
                    + Files.readAttributes(directory, BasicFileAttributes.class).fileKey();
            id = UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            id = UUID.randomUUID();
        }
        return id.getLeastSignificantBits();
    }
}
