package carousel.ipc.internal.cpg;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.GroupName;
import carousel.itest.doubles.ManualLoop;
import java.lang.reflect.Proxy;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future.State;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JoinResponseTest {
    private final ManualLoop loop = new ManualLoop();
    private final CompletableFuture<Void> delivery = new CompletableFuture<>();

    private static <T> T returning(Class<T> type, Object result) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, _, _) -> result));
    }

    private JoinResponse forGroupOf(int members) {
        Cpg cpg = returning(Cpg.class, completedFuture(Collections.nCopies(members, new GroupMember(1, 1))));
        return new JoinResponse(cpg, GroupName.of("g"), loop);
    }

    private void stall() {
        loop.advanceNanos(JoinResponse.MAX_WAIT_NANOS / 2);
        loop.advanceNanos(JoinResponse.MAX_WAIT_NANOS / 2);
        loop.run();
    }

    @ParameterizedTest
    @CsvSource({"0, SUCCESS", "127, SUCCESS", "128, RUNNING", "5000, SUCCESS"})
    void stalledRingDelaysOnlyTheJoinOfAFullGroup(int members, State expected) {
        CompletableFuture<Void> result = forGroupOf(members).await(returning(CpgSession.class, delivery));
        loop.run();
        assertEquals(State.RUNNING, result.state());

        stall();

        assertEquals(expected, result.state());
    }

    @Test
    void frozenParentDoesNotDelayTheJoinOfASatellitesClient() {
        Cpg cpg = returning(Cpg.class, new CompletableFuture<>());
        CompletableFuture<Void> result =
                new JoinResponse(cpg, GroupName.of("g"), loop).await(returning(CpgSession.class, delivery));

        stall();

        assertEquals(State.SUCCESS, result.state());
    }

    @Test
    void rejectedJoinIsNotAcceptedWhileItsFailureIsInFlight() {
        JoinResponse response = forGroupOf(127);
        CompletableFuture<Void> result = response.await(returning(CpgSession.class, delivery));

        assertTrue(response.sessionEnded());
        stall();
        delivery.completeExceptionally(new CorosyncException(CorosyncStatus.TOO_BIG, "The group is full."));

        assertEquals(State.FAILED, result.state());
    }

    @Test
    void responseCannotReportARejectionAfterItsSuccess() {
        JoinResponse response = forGroupOf(127);
        var _ = response.await(returning(CpgSession.class, delivery));
        stall();

        assertFalse(response.sessionEnded());
    }
}
