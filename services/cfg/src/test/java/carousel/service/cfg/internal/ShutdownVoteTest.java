package carousel.service.cfg.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cfg.ShutdownListener;
import carousel.api.cfg.ShutdownMode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

/** Who may stop a node, and who may prevent it. */
class ShutdownVoteTest {
    private final ShutdownVote vote = new ShutdownVote(Runnable::run, () -> 20_000);

    private static CorosyncStatus status(CompletableFuture<?> answer) {
        CompletionException failure = assertThrows(CompletionException.class, answer::join);
        return failure.getCause() instanceof CorosyncException rejection ? rejection.status() : CorosyncStatus.LIBRARY;
    }

    private static ShutdownListener voting(boolean agreed) {
        return mode -> CompletableFuture.completedFuture(agreed);
    }

    @Test
    void allowsShutdownWithoutListeners() {
        vote.start(ShutdownMode.REQUEST).join();
    }

    @Test
    void oneVetoPreventsShutdown() {
        vote.add(voting(true));
        vote.add(voting(false));
        assertEquals(CorosyncStatus.BUSY, status(vote.start(ShutdownMode.REQUEST)));
        vote.start(ShutdownMode.REGARDLESS).join();
        vote.start(ShutdownMode.IMMEDIATE).join();
    }

    @Test
    void timeoutPreventsShutdown() {
        ShutdownVote hasty = new ShutdownVote(Runnable::run, () -> 1);
        List<CompletableFuture<Boolean>> requested = new ArrayList<>();
        hasty.add(mode -> {
            CompletableFuture<Boolean> never = new CompletableFuture<>();
            requested.add(never);
            return never;
        });
        assertEquals(CorosyncStatus.BUSY, status(hasty.start(ShutdownMode.REQUEST)));
        assertThrows(
                CancellationException.class,
                () -> requested.get(0).get(10, TimeUnit.SECONDS),
                "the timer thread cancels the listener's request at the timeout");
        hasty.start(ShutdownMode.REGARDLESS).join();
    }

    @Test
    void removedOrFailedListenerAgrees() {
        CompletableFuture<Boolean> never = new CompletableFuture<>();
        ShutdownListener silent = mode -> never;
        vote.add(silent);
        vote.add(mode -> {
            throw new IllegalStateException("as the test wants");
        });
        vote.add(mode -> CompletableFuture.failedFuture(new IllegalStateException("as the test wants")));
        CompletableFuture<Void> answer = vote.start(ShutdownMode.REQUEST);
        assertFalse(answer.isDone());
        vote.remove(silent);
        answer.join();
    }

    @Test
    void rejectsConcurrentRequestButAcceptsLaterOne() {
        CompletableFuture<Boolean> first = new CompletableFuture<>();
        vote.add(mode -> first);
        CompletableFuture<Void> answer = vote.start(ShutdownMode.REQUEST);
        assertEquals(CorosyncStatus.EXIST, status(vote.start(ShutdownMode.REQUEST)));
        vote.start(ShutdownMode.IMMEDIATE).join(); // waits for nobody
        first.complete(true);
        answer.join();
        vote.start(ShutdownMode.REQUEST).join();
        assertTrue(first.isDone());
    }

    @Test
    void listenerAddedDuringVoteTakesPart() {
        CompletableFuture<Boolean> first = new CompletableFuture<>();
        vote.add(mode -> first);
        CompletableFuture<Void> answer = vote.start(ShutdownMode.REQUEST);
        vote.add(voting(false));
        first.complete(true);
        assertEquals(CorosyncStatus.BUSY, status(answer));
    }

    @Test
    void unregisteringWithdrawsVeto() {
        CompletableFuture<Boolean> other = new CompletableFuture<>();
        ShutdownListener vetoing = voting(false);
        vote.add(vetoing);
        vote.add(mode -> other);
        CompletableFuture<Void> answer = vote.start(ShutdownMode.REQUEST);
        vote.remove(vetoing);
        assertFalse(answer.isDone());
        other.complete(true);
        answer.join();
    }

    @Test
    void leavingKeepsVetoOnlyInCurrentVote() {
        CompletableFuture<Boolean> other = new CompletableFuture<>();
        ShutdownListener vetoing = voting(false);
        vote.add(vetoing);
        vote.add(mode -> other);
        CompletableFuture<Void> answer = vote.start(ShutdownMode.REQUEST);
        vote.excludeFromFutureVotes(vetoing);
        other.complete(true);
        assertEquals(CorosyncStatus.BUSY, status(answer));
        vote.start(ShutdownMode.REQUEST).join();
    }

    @Test
    void cancellingRequestEndsVote() {
        List<CompletableFuture<Boolean>> requested = new ArrayList<>();
        vote.add(mode -> {
            CompletableFuture<Boolean> later = new CompletableFuture<>();
            requested.add(later);
            return later;
        });
        vote.start(ShutdownMode.REQUEST).cancel(false);
        assertTrue(requested.get(0).isCancelled(), "the listener's pending request is cancelled");
        CompletableFuture<Void> second = vote.start(ShutdownMode.REQUEST);
        assertEquals(2, requested.size());
        requested.get(1).complete(true);
        second.join();
    }

    @Test
    void timeoutIsReportedAsCause() {
        ShutdownVote hasty = new ShutdownVote(Runnable::run, () -> 1);
        hasty.add(mode -> new CompletableFuture<>());
        CompletionException failure = assertThrows(CompletionException.class, hasty.start(ShutdownMode.REQUEST)::join);
        CorosyncException rejection = assertInstanceOf(CorosyncException.class, failure.getCause());
        assertInstanceOf(TimeoutException.class, rejection.getCause());
        assertEquals("A shutdown listener did not respond within 1 ms.", rejection.getMessage());
    }
}
