package carousel.service.sam.internal.disk;

import carousel.api.internal.diagnosis.Problem;
import carousel.api.loop.EventLoop;
import carousel.common.log.Futures;
import carousel.service.sam.internal.application.RunningTime;
import carousel.service.sam.internal.disk.Reservations.Held;
import carousel.service.sam.internal.disk.Reservations.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the reservations of one singleton. On the owner, it reads their state. On an idle node, it checks that the
 * owner's reservation rejects this node's writes. Use only on the supervisor's event loop.
 */
final class ReservationWatch {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");

    /** The owner confirms its reservations every 3 s, but the loss of one path can delay that by about 15 s. */
    static final long UNCONFIRMED_MILLIS = 30_000;

    /** This outlasts the time in which an owner notices a lost reservation. */
    static final long RETRY_MILLIS = 10_000;

    static final long RECHECK_MILLIS = 600_000;

    private final EventLoop loop;
    private final String name;
    private final List<Disk> disks;
    private final Reservations host;
    private final RunningTime time;

    private State state = State.NONE;
    private long confirmedMillis;

    /** The token of the instance that runs on another node, or 0. */
    private long ownerToken;

    private boolean isChecking;
    private long nextCheckMillis;
    private boolean hasFailedOnce;
    private boolean hasRejectedWrites;
    private String checkFailure = "";

    ReservationWatch(EventLoop loop, String name, List<Disk> disks, Reservations host) {
        this.loop = loop;
        this.name = name;
        this.disks = disks;
        this.host = host;
        time = new RunningTime(loop);
    }

    /**
     * Reads the state, and starts a check if one is due. Call it at least once per second.
     *
     * @param runningToken the token of a healthy instance on another node, or 0
     */
    void poll(boolean isHeld, long runningToken) {
        long nowMillis = time.millis();
        State next = host.state(name, disks);
        if (next.confirmations() != state.confirmations()) {
            confirmedMillis = nowMillis;
        }
        state = isHeld ? next : new State(0, Map.of(), "", next.failure(), next.isUnenforced());
        long token = isHeld ? 0 : runningToken;
        if (token != ownerToken) {
            ownerToken = token;
            nextCheckMillis = nowMillis;
            hasFailedOnce = false;
            hasRejectedWrites = false;
        }
        if (isReserved() && !state.isUnenforced()) {
            checkFailure = ""; // the other servers now check this node's reservation
        }
        if (token != 0 && !isChecking && nowMillis >= nextCheckMillis) {
            isChecking = true;
            Futures.whenDone(
                    host.check(name, token, disks),
                    LOG,
                    "Checking the disks of " + name,
                    (reason, failure) ->
                            loop.tryExecute(() -> checked(token, reason == null ? String.valueOf(failure) : reason)));
        }
    }

    private void checked(long token, String reason) {
        isChecking = false;
        if (token == ownerToken) {
            hasRejectedWrites = reason.isEmpty();
            if (hasRejectedWrites || hasFailedOnce) {
                checkFailure = reason;
            }
            hasFailedOnce = !hasRejectedWrites;
            nextCheckMillis = time.millis() + (hasRejectedWrites ? RECHECK_MILLIS : RETRY_MILLIS);
        }
    }

    private boolean isReserved() {
        return !state.held().isEmpty();
    }

    boolean canBeAborted() {
        return isReserved() && state.held().values().stream().allMatch(Held::aborts);
    }

    private boolean isUnconfirmed() {
        return isReserved() && time.millis() - confirmedMillis >= UNCONFIRMED_MILLIS;
    }

    /** Returns {@link DiskStatus#detail}. */
    String detail(Disk disk) {
        Held held = state.held().get(disk.device());
        if (held == null) {
            boolean hasFailed = !checkFailure.isEmpty() || !state.failure().isEmpty();
            return hasFailed ? "has failed" : hasRejectedWrites ? "rejects this node's writes" : "not checked yet";
        }
        return (isUnconfirmed() ? "not confirmed" : "held by this node")
                + (held.aborts() ? "" : "; the target cannot abort commands, so a successor waits for the watchdog")
                + (held.persists() ? "" : "; lost when the target restarts");
    }

    List<Problem> problems() {
        List<Problem> problems = new ArrayList<>();
        if (!state.failure().isEmpty()) {
            problems.add(DiskProblems.notReserved(name, state.failure()));
        }
        if (!checkFailure.isEmpty()) {
            problems.add(DiskProblems.reservationUnproven(name, checkFailure));
        }
        if (isUnconfirmed()) {
            problems.add(DiskProblems.reservationUnproven(name, "the disks do not respond to its queries"));
        }
        if (isReserved() && !state.foreignKey().isEmpty()) {
            problems.add(DiskProblems.foreignKey(name, state.foreignKey()));
        }
        return problems;
    }
}
