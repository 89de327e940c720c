package carousel.blocks.internal.objects;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cpg.GroupMember;
import carousel.blocks.internal.objects.LockQueue.Ticket;
import carousel.blocks.internal.objects.ObjectCommands.LockAction;
import carousel.blocks.internal.replication.ChunkedSnapshots;
import carousel.blocks.internal.replication.ReplicaMember;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class ObjectMachineTest {
    private static final ReplicaMember ONE = new ReplicaMember(new GroupMember(1, 7), 10);
    private static final ReplicaMember TWO = new ReplicaMember(new GroupMember(2, 7), 10);

    private final ObjectMachine machine = new ObjectMachine(new Unobserved());
    private long revision = 100;

    private static final class Unobserved implements ObjectMachine.Observer {
        @Override
        public void entriesChanged(String table, Collection<String> keys) {}

        @Override
        public void lockRevoked(Ticket formerHolder) {}

        @Override
        public void lockGranted(String name, Ticket holder) {}

        @Override
        public void replaced() {}

        @Override
        public void available(ReplicaMember self) {}

        @Override
        public void unavailable() {}
    }

    private void apply(ReplicaMember sender, ByteBuffer command) {
        machine.apply(sender, ++revision, command);
    }

    private void put(String table, String key, int flags, int bytes) {
        apply(ONE, ObjectCommands.put(table, key, Long.MAX_VALUE, flags, null, new byte[bytes]));
    }

    private static byte[] bytes(ByteBuffer command) {
        byte[] bytes = new byte[command.remaining()];
        command.get(bytes);
        return bytes;
    }

    @Test
    void releaseIsAHandOverOnlyIfAnotherMemberIsNext() {
        byte[] release = bytes(ObjectCommands.lock(LockAction.RELEASE, "a", 1));
        apply(ONE, ObjectCommands.lock(LockAction.ENQUEUE, "a", 1));
        assertFalse(machine.isHandOver(release));
        apply(ONE, ObjectCommands.lock(LockAction.ENQUEUE, "a", 2));
        apply(TWO, ObjectCommands.lock(LockAction.ENQUEUE, "a", 1));
        assertFalse(machine.isHandOver(release));

        apply(ONE, ByteBuffer.wrap(release));

        assertTrue(machine.isHandOver(bytes(ObjectCommands.lock(LockAction.RELEASE, "a", 2))));
        assertFalse(machine.isHandOver(bytes(ObjectCommands.lock(LockAction.ENQUEUE, "a", 3))));
        for (int length = 0; length < 6; length++) {
            assertFalse(machine.isHandOver(Arrays.copyOf(release, length)), "a malformed command must not throw");
        }
    }

    private boolean isBriefPut(int valueBytes) {
        return machine.isBrief(bytes(ObjectCommands.put("table", "key", 0, 0, null, new byte[valueBytes])));
    }

    @Test
    void onlySmallChangesOfOneEntryOrTicketAreBrief() {
        assertTrue(isBriefPut(100));
        assertTrue(machine.isBrief(bytes(ObjectCommands.lock(LockAction.RELEASE, "a", 1))));
        assertFalse(isBriefPut(5000));
        assertFalse(machine.isBrief(bytes(ObjectCommands.advanceClock(0, 0, 0))));
        assertFalse(machine.isBrief(bytes(ObjectCommands.forceRelease(List.of("a"), 1))));
        assertFalse(machine.isBrief(new byte[0]));
        assertFalse(machine.isBrief(new byte[] {ObjectCommands.PUT}));
    }

    @Test
    void snapshotHasSmallChunksAndIgnoresLaterCommands() {
        for (int i = 0; i < 1000; i++) {
            put("table" + i % 3, "key" + i, i % 10 == 0 ? ObjectCommands.EPHEMERAL : 0, 1000);
        }
        for (String name : List.of("a", "b")) {
            apply(ONE, ObjectCommands.lock(LockAction.ENQUEUE, name, revision));
            apply(TWO, ObjectCommands.lock(LockAction.ENQUEUE, name, revision));
        }
        SharedState before = machine.state();
        ChunkedSnapshots.Snapshot snapshot = machine.snapshot();
        ObjectMachine copy = new ObjectMachine(new Unobserved());
        ChunkedSnapshots.Restore restore = copy.restore();
        for (byte[] chunk = snapshot.nextChunk(); chunk != null; chunk = snapshot.nextChunk()) {
            assertTrue(chunk.length < ChunkedSnapshots.CHUNK_BYTES + 1100, chunk.length + " bytes");
            restore.addChunk(chunk);
            put("table2", "later", 0, 1);
        }
        assertEquals(SharedState.EMPTY, copy.state());
        restore.finish();
        assertEquals(before.bytes(), copy.state().bytes());
        assertNull(copy.state().table("table2").get("later"));
        assertEquals(before.lock("a"), copy.state().lock("a"));
        assertEquals(before.lock("b"), copy.state().lock("b"));

        // The same process id with a new incarnation is another member.
        copy.membersChanged(List.of(new ReplicaMember(ONE.address(), 2000), TWO), 2000);
        assertEquals(300, copy.state().table("table0").size());
        assertEquals(0, copy.state().ephemerals().size());
        assertEquals(
                LockQueue.of(before.lock("a").tickets().subList(1, 2), 2000),
                copy.state().lock("a"));
    }

    private static boolean isQueued(ObjectMachine target, ReplicaMember sender, LockAction action, int number) {
        ByteBuffer command = ObjectCommands.lock(action, "lock" + number / 2, number);
        boolean isRejected = ObjectCommands.hasTooManyTickets(target.apply(sender, 1000L + number, command));
        assertEquals(!isRejected, target.state().lock("lock" + number / 2).contains(new Ticket(number, sender)));
        return !isRejected;
    }

    @Test
    void limitsTheTicketsOfAllMembersAlsoAfterASnapshot() {
        int max = ObjectMachine.MAX_TICKETS;
        machine.setUpgraded(true);
        for (int number = 0; number < max; number++) {
            assertTrue(isQueued(machine, number == 0 ? TWO : ONE, LockAction.ENQUEUE, number));
        }
        ObjectMachine copy = new ObjectMachine(new Unobserved());
        copy.setUpgraded(true);
        ChunkedSnapshots.Snapshot snapshot = machine.snapshot();
        ChunkedSnapshots.Restore restore = copy.restore();
        for (byte[] chunk = snapshot.nextChunk(); chunk != null; chunk = snapshot.nextChunk()) {
            restore.addChunk(chunk);
        }
        restore.finish();

        for (ObjectMachine full : List.of(machine, copy)) {
            assertFalse(isQueued(full, ONE, LockAction.ENQUEUE, max));
            assertFalse(isQueued(full, ONE, LockAction.ENQUEUE_IF_FREE, max));
            assertTrue(isQueued(full, ONE, LockAction.ENQUEUE, 5), "a repeated command finds its ticket");

            full.apply(ONE, 500_000, ObjectCommands.lock(LockAction.RELEASE, "lock2", 5));
            full.membersChanged(List.of(ONE), 500_001);
            assertTrue(isQueued(full, ONE, LockAction.ENQUEUE, max));
            assertTrue(isQueued(full, ONE, LockAction.ENQUEUE, max + 1));
            assertFalse(isQueued(full, ONE, LockAction.ENQUEUE, max + 2));

            full.setUpgraded(false);
            assertTrue(isQueued(full, ONE, LockAction.ENQUEUE, max + 2), "a member of 0.8.0 accepts the request");
        }
    }

    /** Data directories contain these bytes, so later releases must read them. */
    @Test
    void storedFormatIsStable() {
        HexFormat hex = HexFormat.of();
        apply(
                ONE,
                ByteBuffer.wrap(hex.parseHex(
                        "01" + "000000016d" + "000000016b" + "7fffffffffffffff" + "02ffffffff0000000109")));
        apply(ONE, ByteBuffer.wrap(hex.parseHex("03" + "000000016c" + "0000000000000005")));
        String member = "00000001" + "00000007" + "000000000000000a";
        assertEquals(
                String.join(
                        "",
                        "01000000016d",
                        "02000000016b0000000109",
                        "03000000016d000000016b" + member,
                        "040000000000000005" + member,
                        "05000000016c0000000000000066"),
                hex.formatHex(Objects.requireNonNull(machine.snapshot().nextChunk())));
    }

    @Test
    void storedFormatOfTransactionsAndRestoresIsStable() {
        HexFormat hex = HexFormat.of();
        String lock = "000000016c";
        String key = "000000016d" + "000000016b";
        String id = "0000000000000009";
        String batch = "01000000016d" + "02000000016b0000000108";
        apply(ONE, ObjectCommands.lock(LockAction.ENQUEUE, "l", 5));
        for (String command : List.of(
                "06" + "7fffffffffffffff" + "01" + lock + "0000000000000065" + "02" + key + "ffffffff" + "03" + key
                        + "0000000109",
                "07" + "00000001" + lock + "0000000000000065",
                "08" + id,
                "0b" + id,
                "08" + id,
                "09" + id + batch)) {
            assertTrue(isAccepted(ByteBuffer.wrap(hex.parseHex(command))), command);
        }
        assertEquals(
                "01000000016d" + "02000000016b0000000109" + "06" + id + "0000000100000007000000000000000a" + batch,
                hex.formatHex(Objects.requireNonNull(machine.snapshot().nextChunk())));
        assertTrue(isAccepted(ByteBuffer.wrap(hex.parseHex("0a" + id))));
        assertEquals(
                batch, hex.formatHex(Objects.requireNonNull(machine.snapshot().nextChunk())));
    }

    @Test
    void storedFormatOfExpiriesIsStableAndEndsWithTheLastOne() {
        HexFormat hex = HexFormat.of();
        String key = "000000016d" + "000000016b";
        String limit = "7fffffffffffffff";
        String entry = "01000000016d" + "02000000016b0000000109";
        apply(ONE, ByteBuffer.wrap(hex.parseHex("0c" + key + limit + "00ffffffff0000000108" + "0000000000000001")));
        apply(ONE, ByteBuffer.wrap(hex.parseHex("06" + limit + "04" + key + "0000000109" + "0000000000000020")));
        apply(ONE, ByteBuffer.wrap(hex.parseHex("0d" + "0000000000000066" + "0000000000000010" + "0000000000000066")));
        assertEquals(
                entry + "07" + "0000000000000010" + "0000000000000067" + "08" + key + "0000000000000000"
                        + "0000000000000030",
                hex.formatHex(Objects.requireNonNull(machine.snapshot().nextChunk())));
        apply(ONE, ObjectCommands.put("m", "k", Long.MAX_VALUE, 0, null, new byte[] {9}));
        assertEquals(
                entry, hex.formatHex(Objects.requireNonNull(machine.snapshot().nextChunk())));
    }

    @Test
    void clockIgnoresAnOutdatedAdvanceAndStartsOnlyTheTimesThatItsSenderSaw() {
        apply(ONE, ObjectCommands.putExpiring("m", "seen", Long.MAX_VALUE, 0, new byte[1], 100));
        long first = revision;
        apply(ONE, ObjectCommands.putExpiring("m", "later", Long.MAX_VALUE, 0, new byte[1], 100));
        apply(ONE, ObjectCommands.advanceClock(first, 1000, first));
        long advanced = revision;
        apply(TWO, ObjectCommands.advanceClock(first, 9000, advanced));
        ObjectMachine copy = new ObjectMachine(new Unobserved());
        transfer(machine, copy);
        assertEquals(machine.state().bytes(), copy.state().bytes());
        for (ObjectMachine member : List.of(machine, copy)) {
            member.apply(TWO, 201, ObjectCommands.advanceClock(advanced, 1099, advanced));
            assertEquals(2, member.state().table("m").size());
            member.apply(TWO, 202, ObjectCommands.advanceClock(201, 1198, advanced));
            assertNull(member.state().table("m").get("seen"));
            assertEquals(1, member.state().table("m").size());
            member.apply(TWO, 203, ObjectCommands.advanceClock(202, 1199, advanced));
            assertEquals(0, member.state().bytes());
        }
    }

    private boolean isAccepted(ByteBuffer command) {
        return ObjectCommands.isAccepted(machine.apply(ONE, ++revision, command));
    }

    private static byte[] batch(String key) {
        EntryBatch batch = new EntryBatch();
        batch.add("m", key, new byte[10], 0);
        return batch.toArray();
    }

    private static void transfer(ObjectMachine from, ObjectMachine to) {
        ChunkedSnapshots.Snapshot snapshot = from.snapshot();
        ChunkedSnapshots.Restore restore = to.restore();
        for (byte[] chunk = snapshot.nextChunk(); chunk != null; chunk = snapshot.nextChunk()) {
            restore.addChunk(chunk);
        }
        restore.finish();
    }

    @Test
    void memberThatReceivesASnapshotDuringARestoreFinishesItAndSharesUnchangedEntries() {
        put("m", "live", 0, 10);
        long liveBytes = machine.state().bytes();
        apply(ONE, RestoreCommands.begin(1));
        apply(ONE, RestoreCommands.stage(1, batch("a")));
        assertEquals(liveBytes, machine.state().bytes());
        ObjectMachine copy = new ObjectMachine(new Unobserved());
        transfer(machine, copy);
        SharedState first = copy.state();
        apply(ONE, RestoreCommands.stage(1, batch("b")));
        transfer(machine, copy);
        assertSame(first.table("m").get("live"), copy.state().table("m").get("live"));

        apply(ONE, RestoreCommands.swap(1));
        copy.apply(ONE, revision, RestoreCommands.swap(1));
        assertSame(
                Objects.requireNonNull(first.staging()).entries().table("m").get("a"),
                copy.state().table("m").get("a"));
        assertArrayEquals(machine.snapshot().nextChunk(), copy.snapshot().nextChunk());
        assertEquals(machine.state().bytes(), copy.state().bytes());
        assertEquals(2, copy.state().table("m").size());
    }

    @Test
    void restoreEndsWhenAnotherBeginsOrItsMemberDeparts() {
        apply(ONE, RestoreCommands.begin(1));
        apply(ONE, RestoreCommands.stage(1, batch("a")));
        apply(ONE, RestoreCommands.begin(2));
        assertFalse(isAccepted(RestoreCommands.stage(1, batch("b"))));
        assertFalse(isAccepted(RestoreCommands.swap(1)));
        assertFalse(isAccepted(RestoreCommands.abort(1)));
        machine.membersChanged(List.of(ONE), ++revision);
        assertEquals(
                new SharedState.Staging(2, ONE, SharedState.EMPTY),
                machine.state().staging());
        machine.membersChanged(List.of(TWO), ++revision);
        assertEquals(SharedState.EMPTY, machine.state());
    }

    @Test
    void forcedReleaseSparesALaterHolder() {
        apply(ONE, ObjectCommands.lock(LockAction.ENQUEUE, "l", 1));
        ByteBuffer release = ObjectCommands.forceRelease(List.of("l"), revision);
        apply(TWO, ObjectCommands.lock(LockAction.ENQUEUE, "l", 1));
        assertTrue(isAccepted(release));
        assertFalse(isAccepted(release));
        assertEquals(new Ticket(1, TWO), machine.state().lock("l").holder());
    }

    @Test
    void commandOfNewerReleaseStopsTheMemberInsteadOfBeingSkipped() {
        assertThrows(LinkageError.class, () -> apply(ONE, ByteBuffer.wrap(new byte[] {99})));
    }
}
