package carousel.blocks;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.cpg.GroupMember;
import carousel.blocks.internal.objects.LockQueue.Ticket;
import carousel.blocks.internal.objects.ObjectCommands;
import carousel.blocks.internal.objects.ObjectCommands.LockAction;
import carousel.blocks.internal.objects.ObjectMachine;
import carousel.blocks.internal.replication.ChunkedSnapshots;
import carousel.blocks.internal.replication.ReplicaMember;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Compares the commands, results and snapshots of the state machines with bytes that the jar of release 0.3.0 produced,
 * one value per paragraph. The last value is the snapshot.
 */
class ReleasedStateBytesTest {
    private static final ReplicaMember SENDER = new ReplicaMember(new GroupMember(1, 2), 3);

    private static final String OBJECTS = """
            01000000017400000002c3a4000000000000270f00ffffffff0000000104

            ffffffff

            01000000017400000002c3a4000000000000270f03000000010400000000

            0000000104

            020000000163000000016e000000000000270ffffffffffffffffb

            ffffffff

            03000000016c0000000000000007

            01000000016302000000016e00000008fffffffffffffffb0100000001740200000002c3a40000000003000000017400000002c3
            a4000000010000000200000000000000030400000000000000070000000100000002000000000000000305000000016c00000000
            00000008
            """;

    private static final class Ignoring implements ObjectMachine.Observer {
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

    private static Stream<ByteBuffer> objects() {
        ObjectMachine machine = new ObjectMachine(new Ignoring());
        List<ByteBuffer> encoded = new ArrayList<>();
        for (ByteBuffer command : List.of(
                ObjectCommands.put("t", "ä", 9999, 0, null, new byte[] {4}),
                ObjectCommands.put(
                        "t",
                        "ä",
                        9999,
                        ObjectCommands.CONDITIONAL | ObjectCommands.EPHEMERAL,
                        new byte[] {4},
                        new byte[0]),
                ObjectCommands.add("c", "n", 9999, -5))) {
            encoded.add(command);
            encoded.add(ByteBuffer.wrap(machine.apply(SENDER, 6, command.duplicate())));
        }
        ByteBuffer enqueue = ObjectCommands.lock(LockAction.ENQUEUE, "l", 7);
        machine.apply(SENDER, 8, enqueue.duplicate());
        encoded.add(enqueue);
        encoded.add(snapshot(machine));
        return encoded.stream();
    }

    private static ByteBuffer snapshot(ObjectMachine machine) {
        return ByteBuffer.wrap(Objects.requireNonNull(machine.snapshot().nextChunk()));
    }

    /** Returns the released snapshot. */
    private static ByteBuffer check(String released, Stream<ByteBuffer> encoded) {
        List<ByteBuffer> expected = Stream.of(released.split("\n\n", -1))
                .map(hex -> ByteBuffer.wrap(HexFormat.of().parseHex(hex.replace("\n", ""))))
                .toList();
        assertEquals(expected, encoded.toList());
        return expected.get(expected.size() - 1);
    }

    private static byte[] array(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.duplicate().get(bytes);
        return bytes;
    }

    @Test
    void keepsTheEncodingOfACoordinator() {
        ByteBuffer released = check(OBJECTS, objects());
        ObjectMachine restored = new ObjectMachine(new Ignoring());
        ChunkedSnapshots.Restore restore = restored.restore();
        restore.addChunk(array(released));
        restore.finish();
        assertEquals(released, snapshot(restored));
    }
}
