package carousel.service.satellite.internal;

import carousel.satellite.link.PeerText;
import carousel.service.satellite.internal.config.RebalanceSettings;
import carousel.service.satellite.internal.config.Satellite;
import carousel.service.satellite.internal.roster.Notice;
import carousel.service.satellite.internal.roster.Roster;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Connects to the satellites that are to move to this parent, and reports the results to their parents. An open standby
 * connection is tested first, because it can have failed silently since its last keepalive. It then stays open until
 * the ring delivers the mark of the move, or the satellite's parent cancels the move. Use it on the event loop only.
 */
final class Arrivals {
    private static final int MAX_CONCURRENT_CONNECTS = RebalanceSettings.MAX_MOVES_PER_SECOND;

    /** A connection without a response is then reopened. */
    private static final int PROBE_SECONDS = 3;

    /** The limit for a new connection. */
    private static final int TIMEOUT_SECONDS = 18;

    private enum Step {
        PROBING,
        /** The satellite waits for its turn to be connected. */
        QUEUED,
        CONNECTING,
        PREPARED
    }

    /** @param from the parent that has requested the move */
    private record Arrival(int from, Step step, long sinceSeconds) {}

    private final int nodeId;
    private final Roster roster;
    private final Standbys standbys;
    private final Executor loop;
    private final Consumer<Notice> parents;
    private final Map<Integer, Arrival> arrivals = new HashMap<>();
    private final Set<Integer> queued = new LinkedHashSet<>();
    private final Set<Integer> handshakes = new HashSet<>();
    private final List<Integer> unreported = new ArrayList<>();
    private long nowSeconds;

    Arrivals(int nodeId, Roster roster, Standbys standbys, Executor loop, Consumer<Notice> parents) {
        this.nodeId = nodeId;
        this.roster = roster;
        this.standbys = standbys;
        this.loop = loop;
        this.parents = parents;
    }

    void received(int sender, Notice.Prepare request) {
        if (request.target() != nodeId) {
            request.satellites().stream().filter(id -> isFrom(id, sender)).forEach(this::forget);
            return;
        }
        for (int id : request.satellites()) {
            arrivals.compute(
                    id,
                    (_, known) -> known == null
                            ? new Arrival(sender, Step.PREPARED, nowSeconds)
                            : new Arrival(sender, known.step(), known.sinceSeconds()));
            if (isAt(id, Step.PROBING) || isAt(id, Step.CONNECTING) || isAt(id, Step.QUEUED)) {
                continue; // a repeated request must not restart the wait for a satellite that never responds
            }
            if (standbys.isOpen(id)) {
                standbys.offer(id);
                enter(id, Step.PROBING);
            } else {
                enter(id, Step.QUEUED);
            }
        }
        connectMore();
    }

    private void enter(int satellite, Step step) {
        int from = Objects.requireNonNull(arrivals.get(satellite)).from();
        forget(satellite);
        arrivals.put(satellite, new Arrival(from, step, nowSeconds));
        switch (step) {
            case QUEUED -> queued.add(satellite);
            case CONNECTING -> handshakes.add(satellite);
            case PROBING, PREPARED -> {}
        }
    }

    void forget(int satellite) {
        arrivals.remove(satellite);
        queued.remove(satellite);
        handshakes.remove(satellite);
    }

    private boolean isFrom(int satellite, int parent) {
        Arrival arrival = arrivals.get(satellite);
        return arrival != null && arrival.from() == parent;
    }

    private boolean isAt(int satellite, Step step) {
        Arrival arrival = arrivals.get(satellite);
        return arrival != null && arrival.step() == step;
    }

    /** Starts further handshakes. After a failure, only the next poll does that. */
    private void connectMore() {
        for (int free = MAX_CONCURRENT_CONNECTS - handshakes.size(); free > 0 && !queued.isEmpty(); free--) {
            int id = queued.iterator().next();
            Satellite satellite = roster.satellite(id);
            enter(id, Step.CONNECTING);
            if (satellite == null) {
                fail(id, "it is not in that node's configuration");
            } else if (!standbys.reopen(satellite)) {
                fail(id, "that node has not loaded its key or certificates");
            }
        }
    }

    /** Handles the completed handshake of a standby connection. */
    void standingBy(int satellite) {
        if (isAt(satellite, Step.QUEUED)) {
            enter(satellite, Step.CONNECTING); // it has just been opened as a spare connection
        }
        if (handshakes.remove(satellite)) {
            standbys.offer(satellite);
            connectMore();
        }
    }

    void responded(int satellite) {
        if (isAt(satellite, Step.PROBING) || isAt(satellite, Step.CONNECTING)) {
            enter(satellite, Step.PREPARED);
            if (unreported.isEmpty()) {
                loop.execute(this::report);
            }
            unreported.add(satellite);
        }
    }

    private void report() {
        parents.accept(new Notice.Prepared(List.copyOf(unreported), true));
        unreported.clear();
    }

    /** Handles the end of a standby connection. */
    void lost(int satellite, String reason) {
        if (isAt(satellite, Step.PROBING)) {
            enter(satellite, Step.QUEUED);
        } else if (isAt(satellite, Step.CONNECTING) || isAt(satellite, Step.PREPARED)) {
            fail(satellite, reason);
        }
    }

    private void fail(int satellite, String reason) {
        forget(satellite);
        parents.accept(new Notice.Unprepared(satellite, PeerText.printable(reason)));
    }

    /** Advances the time by one second. */
    void poll() {
        nowSeconds++;
        new TreeMap<>(arrivals).forEach((id, arrival) -> {
            long ageSeconds = nowSeconds - arrival.sinceSeconds();
            if (arrival.step() == Step.PROBING && ageSeconds >= PROBE_SECONDS) {
                enter(id, Step.QUEUED);
            } else if (arrival.step() == Step.CONNECTING && ageSeconds >= TIMEOUT_SECONDS) {
                fail(id, "the connection setup timed out");
            } else if (arrival.step() == Step.PREPARED && roster.holder(id) != arrival.from()) {
                forget(id);
            } else if (arrival.step() == Step.PREPARED && !standbys.isOpen(id)) {
                fail(id, "its connection was closed");
            }
        });
        connectMore();
    }

    /** Returns whether a satellite's parent may rely on the standby connection, and send the mark at any time. */
    boolean isPrepared(int satellite) {
        return isAt(satellite, Step.PREPARED);
    }

    boolean isAnyPrepared() {
        return arrivals.keySet().stream().anyMatch(this::isPrepared);
    }

    /** Returns the satellites whose standby connections must stay open. */
    List<Satellite> incoming() {
        return arrivals.keySet().stream()
                .filter(id -> !queued.contains(id) && roster.holder(id) != nodeId)
                .flatMap(id -> Stream.ofNullable(roster.satellite(id)))
                .toList();
    }
}
