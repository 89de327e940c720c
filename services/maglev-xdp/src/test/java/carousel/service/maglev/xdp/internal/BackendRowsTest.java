package carousel.service.maglev.xdp.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.maglev.Backend.Encapsulation;
import carousel.api.internal.maglev.Backend.State;
import carousel.api.internal.maglev.ForwardingState;
import carousel.api.internal.maglev.Pool;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class BackendRowsTest {
    private final ByteBuffer memory =
            ByteBuffer.allocate(BackendRows.ROWS * BackendRows.ROW_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    private BackendRows rows = new BackendRows(memory);
    private final States states = States.usual();

    private List<Integer> install() throws IOException {
        ForwardingState state = states.build();
        BackendRows.Change change = rows.new Change();
        Pool pool = Objects.requireNonNull(state.pools().get("all"));
        List<Integer> found = change.of(pool, state.settings());
        change.applyBeforeSwitch();
        change.applyAfterSwitch();
        return found;
    }

    private States backend(int number, State state) {
        return states.backend("all", "10.77." + number / 250 + "." + number % 250, Encapsulation.GRE, state);
    }

    @Test
    void keepsRowsAcrossRestarts() throws IOException {
        backend(1, State.UP);
        backend(3, State.UP);
        List<Integer> before = install();
        rows = new BackendRows(memory);
        backend(2, State.UP);
        List<Integer> now = install();
        assertEquals(before, List.of(now.get(0), now.get(2)));
        assertFalse(before.contains(now.get(1)));
    }

    @Test
    void reusesRowOnlyWhenNoConnectionRefersToIt() throws IOException {
        backend(1, State.UP);
        int first = install().get(0);
        states.without("all", "10.77.0.1");
        backend(2, State.UP);
        assertNotEquals(first, install().get(0));
        assertFalse(rows.isUsed(first));
        rows = new BackendRows(memory);
        backend(3, State.UP);
        assertFalse(install().contains(first));
        rows.releaseUnusedRows();
        backend(4, State.UP);
        assertTrue(install().contains(first));
    }

    @Test
    void rejectsMoreBackendsThanRows() throws IOException {
        backend(1, State.UP);
        ForwardingState state = states.build();
        BackendRows.Change change = rows.new Change();
        Pool pool = Objects.requireNonNull(state.pools().get("all"));
        IOException failure = assertThrows(PlaneFullException.class, () -> {
            for (int i = 0; i <= BackendRows.ROWS; i++) {
                change.of(new Pool("pool" + i, pool.backends(), pool.table()), state.settings());
            }
        });
        assertEquals(
                "The configuration has 16385 backends in all pools, but the XDP program supports at most 16384. Remove some, or delete maglev.interfaces to forward in user space.",
                failure.getMessage());
    }
}
