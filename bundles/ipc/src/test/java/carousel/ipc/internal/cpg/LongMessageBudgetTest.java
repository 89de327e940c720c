package carousel.ipc.internal.cpg;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import carousel.ipc.internal.cpg.LongMessageBudget.Reservation;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LongMessageBudgetTest {
    private final LongMessageBudget budget = new LongMessageBudget(800);
    private final List<String> revoked = new ArrayList<>();
    private long nowNanos;
    private final Reservation first = Objects.requireNonNull(reserve("first"));
    private final Reservation second = Objects.requireNonNull(reserve("second"));

    private @Nullable Reservation reserve(String name) {
        return budget.reserve(100, nowNanos, () -> revoked.add(name));
    }

    @Test
    void rejectsMessagesBeyondAQuarterOfTheHeapUntilOneIsReleased() {
        assertNull(reserve("third"));
        first.release();
        first.release();
        assertNotNull(reserve("third"));
        assertNull(reserve("fourth"));
    }

    @Test
    void revokesOnlyTheIncompleteMessageOfAStoppedClient() {
        first.fragmentReceived();
        second.fragmentReceived();
        second.fragmentSent(nowNanos + 1);
        nowNanos += LongMessageBudget.IDLE_TIMEOUT_NANOS;
        assertNull(reserve("third"));
        nowNanos++;
        assertNotNull(reserve("third"));
        assertEquals(List.of("second"), revoked);
    }
}
