package carousel.service.sam.internal;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.loop.LoopTimer;
import carousel.api.sam.Application;
import carousel.api.sam.ApplicationStatus;
import carousel.api.sam.ApplicationStatus.State;
import carousel.api.sam.Health;
import carousel.api.sam.Recovery;
import carousel.api.sam.RestartRules;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One application: its instances come one after another, as its settings tell. To be used on the supervisor's loop. */
final class SupervisedApplication implements Instance.Owner {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");

    private final Application settings;
    private final Surroundings surroundings;
    private final Standing standing;
    private final GuardPost guards;
    private final Spare spare;
    private final Failures failures;
    private final LoopTimer pause;
    private final List<CompletableFuture<Void>> awaitingEnd = new ArrayList<>();

    private ByteBuffer data;
    private int lastNumber;
    private long restarts;
    private String lastFailure;
    private @Nullable Instance instance;

    /** What becomes of it when its present instance, which was told to end, is gone. */
    private @Nullable State stateAfter;

    /** Whether it is to start again behind that. */
    private boolean isWantedAgain;

    SupervisedApplication(Application settings, Surroundings surroundings, Memory memory) {
        this.settings = settings;
        this.surroundings = surroundings;
        this.standing = new Standing(settings, surroundings);
        this.guards = new GuardPost(settings.name(), surroundings, this::guardLost);
        this.spare = new Spare(settings, surroundings.host());
        this.failures = new Failures(settings.restarts(), memory.failures());
        this.pause = surroundings.loop().newTimer(this::launchAgain);
        this.data = memory.data();
        this.lastNumber = memory.number();
        this.restarts = memory.restarts();
        this.lastFailure = memory.lastFailure();
    }

    Application settings() {
        return settings;
    }

    ApplicationStatus status() {
        Instance present = instance;
        return new ApplicationStatus(
                settings.name(),
                standing.state(),
                lastNumber,
                present == null ? 0 : present.process().pid(),
                guards.pid(),
                restarts,
                lastFailure);
    }

    // ---- from outside

    /** Has no effect while it runs; one that is ending comes back behind its end. */
    void start() {
        if (stateAfter != null) {
            isWantedAgain = true;
        } else if (instance == null) {
            pause.cancel();
            failures.clear();
            launch();
        }
    }

    /** Ends it; done when no process is left. */
    CompletableFuture<Void> stop() {
        return end(State.STOPPED, settings.stopTimeoutMillis());
    }

    /** Ends it within so long, or as its settings tell when that is shorter. */
    CompletableFuture<Void> stopWithin(long millis) {
        return end(State.STOPPED, Math.min(millis, settings.stopTimeoutMillis()));
    }

    /** Kills it; done when no process is left. */
    CompletableFuture<Void> markFailed() {
        LOG.warn("{} is marked as failed.", settings.name());
        lastFailure = "was marked as failed";
        return end(State.FAILED, 0);
    }

    private CompletableFuture<Void> end(State next, long patienceMillis) {
        pause.cancel();
        isWantedAgain = false;
        Instance present = instance;
        if (present == null) {
            rest(next);
            return CompletableFuture.completedFuture(null);
        }
        stateAfter = next;
        if (patienceMillis == 0) {
            present.kill();
        } else {
            standing.to(State.STOPPING);
            present.end(patienceMillis);
        }
        CompletableFuture<Void> end = new CompletableFuture<>();
        awaitingEnd.add(end);
        return end;
    }

    void quorumChanged(boolean isQuorate) {
        Instance present = instance;
        if (present != null) {
            present.quorumChanged(isQuorate);
        } else if (isQuorate && standing.state() == State.WAITING_FOR_QUORUM) {
            launch();
        }
    }

    void mapChanged() {
        standing.mapChanged();
    }

    /** Its current instance, when that has this number. */
    @Nullable
    Instance instance(int number) {
        Instance present = instance;
        return present != null && present.number() == number ? present : null;
    }

    // ---- from one supervisor to the next

    /** Leaves everything as it is; this object does nothing any more. */
    Memory leave() {
        pause.cancel();
        isWantedAgain = false;
        spare.end();
        Instance present = instance;
        instance = null;
        if (present != null) {
            present.leave();
        }
        CorosyncException reason =
                new CorosyncException(CorosyncStatus.LIBRARY, "The supervisor of " + settings.name() + " has ended.");
        awaitingEnd.forEach(end -> end.completeExceptionally(reason));
        awaitingEnd.clear();
        standing.unmonitored();
        return new Memory(
                standing.state(),
                stateAfter,
                standing.shownId(),
                lastNumber,
                data,
                present == null ? null : present.process(),
                guards.leave(),
                present != null && present.isWatched(),
                failures.count(),
                restarts,
                lastFailure);
    }

    /** Takes over what the supervisor before has left. */
    void resume(Memory memory) {
        standing.resumed(memory.state(), memory.shownId());
        Process process = memory.process();
        Process guard = memory.guard();
        State after = memory.stateAfter();
        Guard beside = guard == null ? null : guards.resume(guard);
        if (process != null && beside != null) {
            Instance running = new Instance(settings, surroundings, process, lastNumber, beside, this);
            instance = running;
            running.resume(memory.isWatched());
            if (after != null) {
                var unused = end(after, settings.stopTimeoutMillis());
            }
        } else if (process != null) { // its guard was killed meanwhile
            surroundings.host().endLeftovers(settings.name(), 0);
            if (after == null) {
                launchAgain();
            } else {
                rest(after);
            }
        } else if (memory.state() == State.PAUSING) {
            pause.start(TimeUnit.MILLISECONDS.toNanos(failures.pauseMillis()));
        }
    }

    // ---- instances

    private void launchAgain() {
        restarts++;
        launch();
    }

    private void launch() {
        try {
            Guard guard = guards.call();
            standing.registered(guard.pid());
            if (settings.needsQuorum()
                    && !(settings.health() instanceof Health.Heartbeat)
                    && !surroundings.isQuorate().getAsBoolean()) {
                standing.to(State.WAITING_FOR_QUORUM);
                return;
            }
            Process process = spare.begin(lastNumber + 1, guard.pid());
            lastNumber++;
            standing.to(State.STARTING);
            Instance next = new Instance(settings, surroundings, process, lastNumber, guard, this);
            instance = next;
            next.begin();
        } catch (IOException e) {
            String reason = "cannot be started: " + e.getMessage();
            LOG.warn("{} {}.", settings.name(), reason);
            // what is not there now is not there a moment later, either
            failed(reason, 0, false, RestartRules.DEFAULT.pauseMillis());
        }
    }

    private void guardLost() {
        spare.end(); // the next guard would not know it
        Instance present = instance;
        if (present != null) {
            LOG.warn("The guard of {} was ended by somebody; the application is started again.", settings.name());
            present.process().destroyForcibly();
        }
    }

    @Override
    public void ended(Instance ended) {
        if (!ended.equals(instance)) {
            return;
        }
        instance = null;
        ended.leave();
        guards.left(ended.process());
        int leftovers = surroundings.host().endLeftovers(settings.name(), spare.pid());
        if (leftovers > 0) {
            LOG.info("{} has left {} processes behind; they were ended.", settings.name(), leftovers);
        }
        State next = stateAfter;
        stateAfter = null;
        if (next != null) {
            rest(next);
        } else if (ended.isEndedInOrder()) {
            LOG.info("{} has ended.", settings.name());
            rest(State.STOPPED);
        } else {
            LOG.warn("{} (instance {}) {}.", settings.name(), lastNumber, ended.failure());
            surroundings
                    .host()
                    .lastLines(settings.name())
                    .forEach(line -> LOG.warn("{} has written: {}", settings.name(), Secrets.mask(line, settings)));
            if (settings.recovery() == Recovery.QUIT && ended.hasStoppedCleanlyWhenWarned()) {
                standing.unregister();
            }
            failed(ended.failure(), ended.ranMillis(), ended.isFinal(), 0);
        }
        List<CompletableFuture<Void>> awaiting = List.copyOf(awaitingEnd);
        awaitingEnd.clear();
        awaiting.forEach(end -> end.complete(null));
        if (isWantedAgain) {
            isWantedAgain = false;
            start();
        }
    }

    private void failed(String reason, long ranMillis, boolean isFinal, long leastPauseMillis) {
        lastFailure = reason;
        failures.add(ranMillis);
        if (settings.recovery() == Recovery.QUIT || isFinal || failures.isOverLimit()) {
            rest(State.FAILED);
            return;
        }
        standing.to(State.PAUSING);
        long pauseMillis = Math.max(leastPauseMillis, failures.pauseMillis());
        if (pauseMillis == 0) {
            launchAgain();
        } else {
            pause.start(TimeUnit.MILLISECONDS.toNanos(pauseMillis));
        }
    }

    /** Nothing of it runs, and nothing will without a word from outside. */
    private void rest(State next) {
        standing.to(next);
        spare.end();
        guards.dismiss();
    }

    // ---- what an instance says

    @Override
    public Standing standing() {
        return standing;
    }

    @Override
    public void works() {
        standing.to(State.RUNNING);
        if (settings.hasSpare() && stateAfter == null) {
            spare.prepare(lastNumber + 1, guards.pid());
        }
    }

    @Override
    public void marksFailed() {
        var unused = markFailed();
    }

    @Override
    public void stores(ByteBuffer newData) {
        data = newData;
    }

    @Override
    public ByteBuffer data() {
        return data;
    }
}
