package carousel.service.maglev.xdp.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.internal.maglev.Backend.Encapsulation;
import carousel.api.internal.maglev.Backend.State;
import carousel.api.internal.maglev.SharedFlows.Phase;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Sweeps the XDP program's connection entries with a later clock. */
class ConnectionTableTest {
    private static final String BACKEND = "10.77.0.11";

    @Test
    void removesExpiredFlows() throws IOException {
        Kernel kernel = Kernel.with(States.usual()
                .backend("all", BACKEND, Encapsulation.GRE, State.UP)
                .slots("all", 13, BACKEND)
                .build());
        ConnectionTable table = kernel.connections;
        kernel.run(Packets.tcp("10.9.1.5", 1, States.WEB, 80, Packets.SYN));
        kernel.run(Packets.tcp("10.9.1.5", 2, States.WEB, 80, Packets.ACK));
        kernel.run(Packets.tcp("10.9.1.5", 3, States.WEB, 80, Packets.FIN | Packets.ACK));
        kernel.run(Packets.udp("10.9.1.5", 4, States.WEB, 53, 1));
        int row = kernel.state.members().keySet().iterator().next();
        long now = System.nanoTime();
        assertEquals(4, table.count(now)[row]);
        assertEquals(1, table.count(now + TimeUnit.SECONDS.toNanos(70))[row]);
        assertEquals(4, table.sweep(used -> used == row, now));
        assertEquals(3, table.sweep(used -> used == row, now + TimeUnit.SECONDS.toNanos(20)));
        assertEquals(1, table.sweep(used -> used == row, now + TimeUnit.SECONDS.toNanos(70)));
        assertEquals(1, table.sweep(used -> used == row, now + TimeUnit.SECONDS.toNanos(890)));
        assertEquals(0, table.sweep(used -> used == row, now + TimeUnit.SECONDS.toNanos(910)));
    }

    @Test
    void removesFlowsToUnusedRows() throws IOException {
        Kernel kernel = Kernel.with(States.usual()
                .backend("all", BACKEND, Encapsulation.GRE, State.UP)
                .slots("all", 13, BACKEND)
                .build());
        kernel.run(Packets.tcp("10.9.1.5", 2, States.WEB, 80, Packets.ACK));
        int row = kernel.state.members().keySet().iterator().next();
        assertEquals(1, kernel.connections.sweep(used -> true, System.nanoTime()));
        assertEquals(0, kernel.connections.sweep(used -> used != row, System.nanoTime()));
    }

    @Test
    void entriesExpireOnTimeAcrossTheWrapsOfTheirClocks() {
        List<Function<ByteBuffer, BucketTable>> kinds = List.of(ConnectionTable::new, AffinityTable::new);
        for (Function<ByteBuffer, BucketTable> kind : kinds) {
            // A connection has 9 bits of 2^32 ns, and an affinity 20 bits of 2^30 ns. Both wrap at 2^50 ns.
            long beginNanos = (1L << 50) - TimeUnit.SECONDS.toNanos(100);
            BucketTable table = kind.apply(ByteBuffer.allocateDirect(128 * BucketTable.BUCKET_BYTES));
            table.put(new Random(1).nextLong(), 1, Phase.OPEN, 900, beginNanos);
            for (int seconds = 0; seconds < 3000; seconds += 20) {
                int live = table.sweep(row -> true, beginNanos + TimeUnit.SECONDS.toNanos(seconds));
                assertEquals(seconds <= 900 ? 1 : 0, live, table.getClass() + " after " + seconds + " s");
            }
        }
    }

    @Test
    void keepsFlowsWhenItGrows() {
        ConnectionTable small = new ConnectionTable(ByteBuffer.allocateDirect(128 * BucketTable.BUCKET_BYTES));
        ConnectionTable large = new ConnectionTable(ByteBuffer.allocateDirect(1024 * BucketTable.BUCKET_BYTES));
        long[] keys = new Random(1).longs(100).toArray();
        for (int row = 0; row < keys.length; row++) {
            small.put(keys[row], row + 1, Phase.OPEN, 900, 0);
        }
        large.growFrom(small);
        for (int row = 0; row < keys.length; row++) {
            assertEquals(row + 1, BucketTable.row(large.find(keys[row], 0)));
        }
    }
}
