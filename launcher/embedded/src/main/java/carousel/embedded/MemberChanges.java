package carousel.embedded;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.blocks.Coordinator;
import carousel.blocks.NotAppliedException;
import carousel.blocks.OutcomeUnknownException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Carries out one change of the ring's members and of the voters. A node is in the ring for as long as it is a voter,
 * so a change that stops halfway leaves a non-voting member, and repeating it completes it.
 */
final class MemberChanges {
    private static final long RETRY_DELAY_MILLIS = 100;

    private final RingMembers ring;
    private final Coordinator coordinator;
    private final Duration timeout;
    private final long startNanos = System.nanoTime();

    MemberChanges(NodeHome home, Coordinator coordinator, Duration timeout) {
        ring = home.members()
                .orElseThrow(() -> new NotAppliedException(
                        CorosyncStatus.NOT_SUPPORTED,
                        "This node was started from a configuration file. Edit and reload that file to change the"
                                + " ring, and call Coordinator.addVoter or removeVoter to change the voters."));
        this.coordinator = coordinator;
        this.timeout = timeout;
    }

    void add(int id, List<String> addresses, boolean votes) {
        await(ring.add(id, addresses));
        if (votes) {
            try {
                addVoter(id);
            } catch (CorosyncException e) {
                throw incomplete("Node " + id + " is in the ring, but it may not be a voter. Check that it runs.", e);
            }
        }
    }

    /** The new node may need longer to start and to receive the state than one operation may take. */
    private void addVoter(int id) {
        while (true) {
            try {
                await(coordinator.addVoter(id));
                return;
            } catch (NotAppliedException | OutcomeUnknownException e) {
                boolean mayPass = e instanceof OutcomeUnknownException || e.status() == CorosyncStatus.TRY_AGAIN;
                if (!mayPass || remainingNanos() <= 0 || !pause()) {
                    throw e;
                }
            }
        }
    }

    /** Returns false if the thread is interrupted. */
    private static boolean pause() {
        try {
            Thread.sleep(RETRY_DELAY_MILLIS);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    void remove(int id) {
        await(coordinator.removeVoter(id));
        try {
            await(ring.remove(id));
        } catch (CorosyncException e) {
            throw incomplete("Node " + id + " is no voter, but it may still be in the ring.", e);
        }
    }

    private long remainingNanos() {
        return TimeUnit.NANOSECONDS.convert(timeout) - (System.nanoTime() - startNanos);
    }

    private void await(CompletableFuture<Void> step) {
        try {
            step.get(remainingNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw unknown("The thread was interrupted while the members were being changed.", e);
        } catch (TimeoutException e) {
            throw unknown("The members were not changed within " + timeout.toMillis() + " ms.", e);
        } catch (ExecutionException e) {
            throw translate(Objects.requireNonNull(e.getCause()));
        }
    }

    private static RuntimeException translate(Throwable failure) {
        String message = String.valueOf(failure.getMessage());
        if (failure instanceof IllegalArgumentException) {
            return new IllegalArgumentException(message, failure);
        }
        if (failure instanceof CorosyncException rejection && isNotApplied(rejection)) {
            return new NotAppliedException(rejection.status(), message);
        }
        return unknown(message, failure);
    }

    private static boolean isNotApplied(CorosyncException failure) {
        return failure instanceof NotAppliedException
                || (!(failure instanceof OutcomeUnknownException) && failure.status() != CorosyncStatus.LIBRARY);
    }

    private static OutcomeUnknownException incomplete(String progress, CorosyncException cause) {
        return unknown(progress + " " + cause.getMessage() + " Repeat the call to complete the change.", cause);
    }

    private static OutcomeUnknownException unknown(String message, Throwable cause) {
        OutcomeUnknownException failure = new OutcomeUnknownException(CorosyncStatus.LIBRARY, message);
        failure.initCause(cause);
        return failure;
    }
}
