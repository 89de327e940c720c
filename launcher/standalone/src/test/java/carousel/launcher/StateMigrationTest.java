package carousel.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StateMigrationTest {
    @TempDir
    Path from;

    @TempDir
    Path to;

    private static void writeVotes(Path directory, int votes) throws IOException {
        Files.write(
                directory.resolve("ev_tracking"),
                ByteBuffer.allocate(4)
                        .order(ByteOrder.nativeOrder())
                        .putInt(votes)
                        .array());
    }

    private static void writeRingId(Path file, long sequence) throws IOException {
        Files.write(
                file,
                ByteBuffer.allocate(8)
                        .order(ByteOrder.nativeOrder())
                        .putLong(sequence)
                        .array());
    }

    private static ByteBuffer read(Path file) throws IOException {
        return ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.nativeOrder());
    }

    @Test
    void keepsTheHigherNumberAndLeavesTheOldDirectory() throws IOException {
        writeVotes(to, 3);
        writeVotes(from, 5);
        writeRingId(from.resolve("ringid_1"), 0x100);
        writeRingId(to.resolve("ringid_1"), 0x2000);
        writeRingId(from.resolve("ringid_2"), 0x1_0000_0004L);
        Files.writeString(from.resolve("ringid_3"), "short");
        Files.writeString(from.resolve("pid"), "1");

        StateMigration.migrate(from, to);

        assertEquals(5, read(to.resolve("ev_tracking")).getInt());
        assertEquals(0x2000, read(to.resolve("ringid_1")).getLong());
        assertEquals(0x1_0000_0004L, read(to.resolve("ringid_2")).getLong());
        assertFalse(Files.exists(to.resolve("ringid_3")));
        assertFalse(Files.exists(to.resolve("pid")));
        assertEquals(5, read(from.resolve("ev_tracking")).getInt());
    }

    @Test
    void migratesAgainOnlyAfterTheOldVersionHasChangedItsState() throws IOException {
        writeVotes(from, 5);
        StateMigration.migrate(from, to);
        writeVotes(to, 3);
        StateMigration.migrate(from, to);
        assertEquals(3, read(to.resolve("ev_tracking")).getInt());

        writeVotes(from, 7);
        StateMigration.migrate(from, to);
        assertEquals(7, read(to.resolve("ev_tracking")).getInt());
    }

    @Test
    void keepsExpectedVotesThatALaterVersionHasStored() throws IOException {
        writeVotes(from, 5);
        Files.setLastModifiedTime(from.resolve("ev_tracking"), FileTime.fromMillis(0));
        writeVotes(to, 2);
        StateMigration.migrate(from, to);
        assertEquals(2, read(to.resolve("ev_tracking")).getInt());
    }

    @Test
    void retriesAfterAFailedWrite() throws IOException {
        writeVotes(from, 5);
        Path obstacle = Files.createDirectory(to.resolve(".ev_tracking.tmp"));
        assertThrows(IOException.class, () -> StateMigration.migrate(from, to));

        Files.delete(obstacle);
        StateMigration.migrate(from, to);
        assertEquals(5, read(to.resolve("ev_tracking")).getInt());
    }
}
