package carousel.blocks;

import carousel.api.CorosyncStatus;
import carousel.blocks.internal.callbacks.Callbacks;
import carousel.blocks.internal.callbacks.GrantGate;
import carousel.blocks.internal.callbacks.HolderCall;
import carousel.blocks.internal.callbacks.HolderCalls;
import carousel.blocks.internal.callbacks.LockUse;
import carousel.blocks.internal.objects.LockQueue;
import carousel.blocks.internal.objects.LockQueue.Ticket;
import carousel.blocks.internal.objects.ObjectCommands;
import carousel.blocks.internal.objects.ObjectCommands.LockAction;
import carousel.blocks.internal.objects.ObjectNames;
import carousel.blocks.internal.objects.Tree;
import carousel.blocks.internal.replication.ReplicaMember;
import carousel.common.log.Futures;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One member's requests for locks. It sends commands until the replicated queues contain exactly the requests that a
 * caller still wants, and turns a request at the head of a queue into a {@link LockHandle}. A command with an unknown
 * outcome is simply repeated.
 *
 * <p>A grant ends in two steps. It is first <em>revoked</em>: its handle is no longer held, and the holder's callbacks
 * are started. Its ticket is removed only when these have returned or the revocation timeout has passed. A member that
 * leaves also waits for the release of each handle. The next holder therefore starts after this one has stopped, unless
 * the group ends this member's session in the meantime.
 *
 * <p>Thread-safe; only the methods named {@code ...AndWait} block. All decisions are made in one serial executor that
 * runs no application code.
 */
final class LockRequests {
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    /** How long a request may wait after its timeout to learn whether the lock was free. It outlasts an election. */
    private static final Duration FIRST_ATTEMPT_GRACE = Duration.ofSeconds(5);

    /** How long a request for a free lock waits for a member that is no longer available, but may be returning. */
    private static final Duration UNAVAILABLE_GRACE = Duration.ofMillis(500);

    /** The replicated queues. */
    interface Queues {
        /** Returns the local copy of the locks that have a holder. */
        Tree<LockQueue> current();

        /** Sends a command. The future completes after the local copy shows its effect. */
        CompletableFuture<byte[]> send(LockAction action, String name, long number);
    }

    private final Queues queues;
    private final Callbacks callbacks;
    private final Executor serial;
    private final GrantGate gate;

    /** The member's incarnation makes the tickets of different processes distinct. */
    private final AtomicLong lastNumber = new AtomicLong();

    private final AtomicInteger open = new AtomicInteger();
    private final AtomicInteger held = new AtomicInteger();
    private final AtomicLong acquired = new AtomicLong();
    private final AtomicLong lost = new AtomicLong();

    // Used only in the serial executor.
    private final Map<Long, Request> requests = new LinkedHashMap<>();
    private boolean hasBeenAvailable;
    private @Nullable RuntimeException end;

    /** This member, or null while it is not available. */
    private @Nullable ReplicaMember self;

    LockRequests(Queues queues, Callbacks callbacks) {
        this.queues = queues;
        this.callbacks = callbacks;
        serial = callbacks.newOwnQueue();
        gate = new GrantGate(callbacks, serial, this::advanceAll);
    }

    /** Returns the conditions of this member's grants, through which it also leaves its group. */
    GrantGate gate() {
        return gate;
    }

    /** One attempt to get a lock, and then the possession of it. Its futures run no application code. */
    final class Request {
        /** Completes with the handle, or empty if the lock was not free in time or the request was withdrawn. */
        final CompletableFuture<Optional<LockHandle>> outcome = new CompletableFuture<>();

        /** Completes when the lock is lost, and is cancelled when it is released. */
        final CompletableFuture<Void> loss = new CompletableFuture<>();

        final LockUse use;

        /** Completes when the ticket is removed, or when that has to wait for a majority. */
        private final CompletableFuture<Void> removal = new CompletableFuture<>();

        private final String name;
        private final long number;
        private final boolean onlyIfFree;
        private final AtomicBoolean isEnded = new AtomicBoolean();
        private final HolderCalls calls = new HolderCalls();

        /** Null until the grant. */
        private volatile GrantGate.@Nullable Validity validity;

        private volatile boolean isOverLimit;

        /** Whether the ticket is no longer at the head of its queue, although it was granted. */
        private volatile boolean isDisplaced;

        // Used only in the serial executor.
        private Runnable cancelTimer = () -> {};
        private @Nullable LockHandle handle;

        private boolean isWanted = true;
        private boolean mayBeQueued;
        private boolean isSending;
        private boolean awaitsCalls;
        private boolean awaitsAvailability;

        /** Whether the group has applied one of this request's commands. */
        private boolean isAnswered;

        /** Whether the timeout has passed, so that only the command in flight can still get the lock. */
        private boolean isOverdue;

        /** Whether a suspended member is giving up a ticket that has reached the head of its queue. */
        private boolean isYielding;

        private Request(String name, long number, boolean onlyIfFree) {
            this.name = name;
            this.number = number;
            this.onlyIfFree = onlyIfFree;
            use = new LockUse(ObjectNames.withoutPrefix(name), callbacks);
        }

        /** Returns whether the request was rejected because this member or its group has too many. */
        boolean isOverLimit() {
            return isOverLimit;
        }

        String name() {
            return name;
        }

        LockRequests owner() {
            return LockRequests.this;
        }

        boolean isHeld() {
            return !isEnded.get() && isGrantValid();
        }

        private boolean isGrantValid() {
            GrantGate.Validity granted = validity;
            return granted == null || granted.isValid();
        }

        /** Announces application code that the release waits for. Check {@link #isHeld} afterwards, not before. */
        HolderCall expectCall(String description) {
            HolderCall call = new HolderCall(description, callbacks);
            calls.add(call);
            gate.awaitAtClose(call);
            return call;
        }

        /** Returns a future for the application that follows {@link #loss}; see {@link HolderCall#relay}. */
        CompletableFuture<Void> lost() {
            return expectCall("callback for the loss of a lock").relay(loss);
        }

        /**
         * Returns a future for the application. If the application completes it first, for example by cancelling it, no
         * caller will see the handle, so the request is withdrawn.
         */
        <T> CompletableFuture<T> deliver(Function<Optional<LockHandle>, T> conversion) {
            try {
                return callbacks.toApplication(outcome.thenApply(conversion), use, () -> Futures.ignore(release()));
            } catch (OutOfMemoryError e) {
                throw callbacks.lostTasks().rethrow(e);
            }
        }

        /** Releases the lock or withdraws the request, whichever applies by then. */
        CompletableFuture<Void> release() {
            boolean wasLost = !isHeld();
            if (isEnded.compareAndSet(false, true)) {
                try {
                    serial.execute(() -> {
                        abandon(this, wasLost);
                        advance(this);
                    });
                } catch (OutOfMemoryError e) {
                    throw callbacks.lostTasks().rethrow(e);
                }
            }
            use.end();
            return removal;
        }

        /** Releases the lock and waits for that, unless the release may be waiting for the current thread. */
        void releaseAndWait() throws InterruptedException {
            boolean wasHeld = isHeld(); // Otherwise, a callback may be waiting for this thread to finish its work.
            CompletableFuture<Void> released = release();
            if (wasHeld && !calls.isOnCurrentThread()) {
                calls.await(released);
            }
        }
    }

    /**
     * Requests a lock.
     *
     * @param timeout how long to wait: null for no limit, or zero to take the lock only if it is free
     */
    Request request(String name, @Nullable Duration timeout) {
        return submit(name, timeout, false);
    }

    /** Requests a leadership. Its listener shows when the work has ended, so no release of the handle is awaited. */
    Request requestTerm(String name) {
        return submit(name, null, true);
    }

    private Request submit(String name, @Nullable Duration timeout, boolean isTerm) {
        boolean onlyIfFree = timeout != null && (timeout.isZero() || timeout.isNegative());
        Request request = new Request(name, lastNumber.incrementAndGet(), onlyIfFree);
        if (isTerm) {
            request.use.end();
        }
        if (open.incrementAndGet() > Limits.MAX_LOCK_REQUESTS) {
            open.decrementAndGet();
            request.isOverLimit = true;
            request.isEnded.set(true);
            request.outcome.completeExceptionally(Limits.tooManyLockRequests());
            return request;
        }
        serial.execute(() -> {
            requests.put(request.number, request);
            if (timeout != null && !onlyIfFree) {
                startTimer(request, timeout, () -> expire(request));
            }
            advance(request);
        });
        return request;
    }

    private void expire(Request request) {
        if (request.outcome.isDone()) {
            return;
        }
        if (request.isSending && !request.isAnswered && !request.isOverdue) {
            // A timeout that is shorter than one commit would otherwise report a free lock as taken.
            request.isOverdue = true;
            startTimer(request, FIRST_ATTEMPT_GRACE, () -> expire(request));
        } else {
            abandon(request, false);
        }
        advance(request);
    }

    private void startTimer(Request request, Duration delay, Runnable task) {
        request.cancelTimer = callbacks.schedule(delay, () -> serial.execute(task));
    }

    /** The command in flight would fail only after the operation timeout, because it may still be applied. */
    private void failIfUnavailable(Request request) {
        request.awaitsAvailability = false;
        if (self == null && !request.outcome.isDone()) {
            request.outcome.completeExceptionally(new NotAppliedException(
                    CorosyncStatus.TRY_AGAIN,
                    "The request for the lock was withdrawn, because this member does not reach a majority."));
            abandon(request, false);
            advance(request);
        }
    }

    /** Returns the present grant of a lock, as the local copy shows it. */
    LockUse.Grant currentGrant(String name) {
        return new LockUse.Grant(name, queue(name).token());
    }

    /** Runs a task after it has passed through the timer and the serial executor. */
    void probe(Runnable then) {
        callbacks.schedule(Duration.ZERO, () -> serial.execute(then));
    }

    // ---- Events of the state machine

    /** @param newPeriod see {@link carousel.blocks.internal.replication.Replica#availability} */
    void available(ReplicaMember member, BooleanSupplier newPeriod) {
        gate.available(newPeriod, () -> {
            self = member;
            hasBeenAvailable = true;
            advanceAll();
        });
    }

    void unavailable() {
        gate.unavailable(() -> {
            self = null;
            advanceAll();
        });
    }

    /** Reports that a lock has a new holder. */
    void granted(String name, Ticket holder) {
        serial.execute(() -> advanceHolder(name, holder));
    }

    /** Reports that any queue may have changed. */
    void replaced() {
        serial.execute(this::advanceAll);
    }

    /** Fails the current and all later requests, because the member has left its group. */
    void terminate(RuntimeException reason) {
        serial.execute(() -> {
            end = reason;
            advanceAll();
        });
    }

    // ---- In the serial executor

    private void advanceAll() {
        List.copyOf(requests.values()).forEach(this::advance);
        for (Map.Entry<String, LockQueue> lock : queues.current().entries()) {
            advanceHolder(lock.getKey(), Objects.requireNonNull(lock.getValue().holder()));
        }
    }

    private void advanceHolder(String name, Ticket holder) {
        if (!holder.member().equals(self)) {
            return;
        }
        Request request = requests.get(holder.number());
        if (request == null && holder.equals(queue(name).holder())) {
            // No caller waits for this ticket, which an earlier process with the same identity may have left behind.
            request = new Request(name, holder.number(), false);
            request.mayBeQueued = true;
            abandon(request, false);
            open.incrementAndGet();
            requests.put(request.number, request);
        }
        if (request != null) {
            advance(request);
        }
    }

    private LockQueue queue(String name) {
        return Objects.requireNonNullElse(queues.current().get(name), LockQueue.FREE);
    }

    /** Takes the next step for a request. Calling it again without a reason does no harm. */
    private void advance(Request request) {
        if (end != null) {
            request.outcome.completeExceptionally(end);
            abandon(request, true);
            forget(request);
            return;
        }
        LockQueue queue = queue(request.name);
        Ticket ticket = self == null ? null : new Ticket(request.number, self);
        boolean isFirst = ticket != null && ticket.equals(queue.holder());
        LockHandle handle = request.handle;
        if (!isFirst && (handle != null || request.awaitsCalls)) {
            request.isDisplaced = true;
        }
        if (handle != null && !(isFirst && queue.token() == handle.token() && request.isGrantValid())) {
            abandon(request, true);
        }
        if (gate.isSuspended() && request.isWanted && (request.onlyIfFree || gate.isClosing())) {
            CorosyncStatus status = gate.isClosing() ? CorosyncStatus.BAD_HANDLE : CorosyncStatus.TRY_AGAIN;
            request.outcome.completeExceptionally(new NotAppliedException(status, "This member is leaving its group."));
            abandon(request, false);
        }
        if (request.isOverdue && !request.outcome.isDone() && (ticket == null || !(request.isSending || isFirst))) {
            abandon(request, false);
        }
        if (!request.isWanted) {
            withdraw(request);
            return;
        }
        if (request.onlyIfFree && ticket == null && hasBeenAvailable && !request.awaitsAvailability) {
            request.awaitsAvailability = true;
            startTimer(request, UNAVAILABLE_GRACE, () -> failIfUnavailable(request));
        }
        if (handle != null || request.isSending) {
            return;
        }
        if (gate.isSuspended() || request.isYielding) {
            // The other members need not wait for this one. Once a release was sent, it may still be applied, so the
            // ticket must not become a grant even if the member resumes.
            request.isYielding |= isFirst;
            if (request.isYielding && ticket != null) {
                send(request, LockAction.RELEASE);
            }
        } else if (isFirst) {
            grant(request, queue.token());
        } else if (request.onlyIfFree) {
            tryOnce(request);
        } else if (ticket != null && !(request.mayBeQueued && queue.contains(ticket))) {
            send(request, LockAction.ENQUEUE); // Also after the majority has dropped the ticket during a partition.
        }
    }

    private void tryOnce(Request request) {
        if (request.mayBeQueued) { // The attempt was applied, and did not get the lock or has already lost it.
            abandon(request, false);
            request.mayBeQueued = self == null; // An available member has just seen that the ticket is not the first.
            withdraw(request);
        } else {
            send(request, LockAction.ENQUEUE_IF_FREE);
        }
    }

    private void grant(Request request, long token) {
        GrantGate.Validity validity = gate.tryGrant(request.use);
        if (validity == null) {
            return; // The queued suspension or loss of availability advances the request.
        }
        request.calls.add(request.use.call());
        request.use.granted(
                new LockUse.Grant(request.name, token), () -> !request.isDisplaced && validity.isExclusive());
        LockHandle handle = new LockHandle(request, token, callbacks);
        request.handle = handle;
        request.validity = validity;
        request.cancelTimer.run();
        held.incrementAndGet();
        acquired.incrementAndGet();
        request.outcome.complete(Optional.of(handle));
    }

    /** Ends the caller's part of a request. Its ticket may still have to be removed. */
    private void abandon(Request request, boolean isLost) {
        request.isEnded.set(true);
        request.isWanted = false;
        request.cancelTimer.run();
        request.outcome.complete(Optional.empty());
        if (request.handle == null) {
            return;
        }
        request.handle = null;
        held.decrementAndGet();
        if (!Objects.requireNonNull(request.validity).isRevoked()) {
            request.use.end(); // Only a member that leaves voluntarily can keep the lock for its holder.
        }
        if (isLost) {
            lost.incrementAndGet();
            request.loss.complete(null);
        } else {
            request.loss.cancel(false);
        }
        CompletableFuture<Void> returned = request.calls.allFinished(gate.revocationTimeout());
        request.awaitsCalls = !returned.isDone();
        if (request.awaitsCalls) {
            callbacks.whenDone(
                    returned,
                    (done, failure) -> serial.execute(() -> {
                        request.awaitsCalls = false;
                        advance(request);
                    }));
        }
    }

    private void withdraw(Request request) {
        if (request.awaitsCalls) {
            return;
        }
        if (!request.mayBeQueued) {
            forget(request);
        } else if (self == null) {
            request.removal.complete(null);
        } else if (!request.isSending) {
            send(request, LockAction.RELEASE);
        }
    }

    private void forget(Request request) {
        if (requests.remove(request.number, request)) {
            open.decrementAndGet();
        }
        request.removal.complete(null);
    }

    private void send(Request request, LockAction action) {
        boolean mayHaveBeenQueued = request.mayBeQueued;
        request.isSending = true;
        request.mayBeQueued = true;
        callbacks.whenDone(
                queues.send(action, request.name, request.number),
                (result, failure) -> serial.execute(() -> {
                    if (failure == null && ObjectCommands.hasTooManyTickets(Objects.requireNonNull(result))) {
                        rejectOverLimit(request);
                    } else if (failure == null) {
                        request.mayBeQueued = action != LockAction.RELEASE;
                        request.isYielding = false;
                        request.isAnswered = true;
                        resume(request);
                    } else {
                        failed(request, Futures.cause(failure), mayHaveBeenQueued);
                    }
                }));
    }

    private void rejectOverLimit(Request request) {
        request.mayBeQueued = false;
        request.isOverLimit = true;
        request.outcome.completeExceptionally(Limits.tooManyGroupLockRequests());
        abandon(request, false);
        resume(request);
    }

    private void resume(Request request) {
        request.isSending = false;
        advance(request);
    }

    private void failed(Request request, Throwable failure, boolean mayHaveBeenQueued) {
        if (failure instanceof NotAppliedException) {
            request.mayBeQueued = mayHaveBeenQueued;
        }
        if (request.onlyIfFree && request.isWanted) {
            request.outcome.completeExceptionally(
                    failure instanceof OutcomeUnknownException
                            ? new NotAppliedException(
                                    CorosyncStatus.TRY_AGAIN,
                                    "The request for the lock was withdrawn. " + failure.getMessage())
                            : failure);
            abandon(request, false);
        }
        if (!request.isWanted) {
            request.removal.complete(null);
            if (!request.mayBeQueued) {
                forget(request);
                return;
            }
        }
        callbacks.schedule(RETRY_DELAY, () -> serial.execute(() -> resume(request)));
    }

    // ---- Statistics

    int held() {
        return held.get();
    }

    /** Returns the number of requests that wait for a lock or for their removal. */
    int waiting() {
        return Math.max(0, open.get() - held.get());
    }

    long acquired() {
        return acquired.get();
    }

    long lost() {
        return lost.get();
    }
}
