package carousel.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StateDirectoryTest {
    @TempDir
    Path temporary;

    @Test
    void createsPrivateDirectory() throws Exception {
        Path state = temporary.resolve("a/b");
        try (StateDirectory directory = StateDirectory.acquire(state)) {
            assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.path())));
            assertEquals(
                    Long.toString(ProcessHandle.current().pid()),
                    Files.readString(state.resolve("pid")).strip());
        }
        assertFalse(Files.exists(state.resolve("pid")));
    }

    @Test
    void rejectsSecondNodeWithPidOfFirst() throws Exception {
        try (StateDirectory directory = StateDirectory.acquire(temporary)) {
            NodeFailure refusal = assertThrows(NodeFailure.class, () -> StateDirectory.acquire(directory.path()));
            assertEquals(18, refusal.exitStatus());
            assertTrue(
                    refusal.toString()
                            .contains("process " + ProcessHandle.current().pid()),
                    refusal.getMessage());
            assertTrue(Files.exists(temporary.resolve("pid")), "the first one's files are left alone");
        }
        StateDirectory.acquire(temporary).close();
    }

    @Test
    void locksPidFileAndDeletesItOnClose() throws Exception {
        Path file = temporary.resolve("corosync.pid");
        Files.writeString(file, "a longer text of somebody who was killed");
        Path other = temporary.resolve("other");
        try (StateDirectory directory = StateDirectory.acquire(temporary.resolve("state"), file)) {
            assertEquals(ProcessHandle.current().pid() + "\n", Files.readString(file));
            NodeFailure refusal = assertThrows(NodeFailure.class, () -> StateDirectory.acquire(other, file));
            assertEquals(18, refusal.exitStatus());
            assertTrue(Files.exists(directory.path().resolve("pid")));
        }
        assertFalse(Files.exists(file));
        Path nowhere = temporary.resolve("none/corosync.pid");
        assertEquals(
                17,
                assertThrows(NodeFailure.class, () -> StateDirectory.acquire(other, nowhere))
                        .exitStatus());
        StateDirectory.acquire(other, file).close();
    }

    @Test
    void removesFilesOfKilledNode() throws Exception {
        Files.writeString(temporary.resolve("ready"), "1");
        Files.writeString(temporary.resolve("shell.address"), "/nowhere");
        try (StateDirectory directory = StateDirectory.acquire(temporary)) {
            assertFalse(Files.exists(directory.path().resolve("ready")));
            assertFalse(Files.exists(directory.path().resolve("shell.address")));
        }
    }

    @Test
    void reportsUnusableDirectoryWithReason() throws Exception {
        Path file = Files.writeString(temporary.resolve("file"), "");
        NodeFailure refusal = assertThrows(NodeFailure.class, () -> StateDirectory.acquire(file));
        assertEquals(16, refusal.exitStatus());
        assertTrue(refusal.toString().contains(file.toString()), refusal::toString);
    }
}
