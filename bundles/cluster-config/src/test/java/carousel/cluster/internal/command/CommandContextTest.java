package carousel.cluster.internal.command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CommandContextTest {
    @Test
    void recognisesThePrivateDirectoriesOfAService() {
        List<String> mounts = List.of(
                "29 1 8:1 / / rw - ext4 /dev/sda1 rw",
                "30 29 0:40 /systemd-private-1f-corosync.service-a/tmp /tmp rw - tmpfs tmpfs rw",
                "31 29 8:1 /var/tmp/systemd-private-1f-corosync.service-b/tmp /var/tmp rw - ext4 /dev/sda1 rw");
        assertEquals(Optional.of("/tmp"), CommandContext.privateDirectory(Path.of("/root/../tmp/a"), mounts));
        assertEquals(Optional.of("/var/tmp"), CommandContext.privateDirectory(Path.of("/var/tmp/a"), mounts));
        assertEquals(Optional.empty(), CommandContext.privateDirectory(Path.of("/tmpfiles/a"), mounts));
        assertEquals(Optional.empty(), CommandContext.privateDirectory(Path.of("/tmp/a"), mounts.subList(0, 1)));
    }
}
