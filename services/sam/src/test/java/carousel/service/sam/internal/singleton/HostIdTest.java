package carousel.service.sam.internal.singleton;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the ids during this machine's present boot. {@code CopiedHostRulesTest} covers other boots. */
class HostIdTest {
    @TempDir
    Path directory;

    @Test
    void anotherDirectoryIsAnotherHost(@TempDir Path other) {
        assertEquals(HostId.of(directory), HostId.of(directory));
        assertNotEquals(HostId.of(directory), HostId.of(other));
    }

    @Test
    void directoryKeepsItsIdWhenItsNameOrContentChanges() throws IOException {
        Path state = Files.createDirectory(directory.resolve("state"));
        long id = HostId.of(state);

        Files.writeString(state.resolve("token"), "7");

        assertEquals(id, HostId.of(Files.move(state, directory.resolve("renamed"))));
    }

    @Test
    void directoryThatCannotBeReadNeverPassesForAKnownHost() {
        Path absent = directory.resolve("absent");

        assertNotEquals(HostId.of(absent), HostId.of(absent));
    }

    /** With another id, the restart for an upgrade would look like a copy of the machine, and delay the singletons. */
    @Test
    void idIsTheOneThatRelease07Computes() throws IOException {
        String text = "[%s] (dev=%x,ino=%d)"
                .formatted(
                        Files.readString(Path.of("/proc/sys/kernel/random/boot_id"))
                                .strip(),
                        (Long) Files.getAttribute(directory, "unix:dev"),
                        (Long) Files.getAttribute(directory, "unix:ino"));

        assertEquals(UUID.nameUUIDFromBytes(text.getBytes(UTF_8)).getLeastSignificantBits(), HostId.of(directory));
    }
}
