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
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Connects to the satellites that a command moves to this parent, and reports the results to their parents. An open
 * standby connection is tested first, because it can have failed silently since its last keepalive. Use it on the event
 * loop only.
 */
final class Arrivals {
    private static final int MAX_CONCURRENT_CONNECTS = RebalanceSettings.MAX_MOVES_PER_SECOND;

    /** A connection without a response is then reopened. Satellites of release 0.7.0 never respond. */
    private static final int PROBE_SECONDS = 3;

    /** The limit for a new connection, and for keeping a tested one until the satellite is released. */
    private static final int TIMEOUT_SECONDS = 18;

    private enum Step {
        PROBING,
        /** The satellite waits for its turn to be connected. */
        QUEUED,
        CONNECTING,
        PREPARED
    }

    private record Arrival(Step step, long sinceSeconds) {}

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

    void prepare(List<Integer> satellites) {
        for (int id : satellites) {
            if (isAt(id, Step.PROBING) || isAt(id, Step.CONNECTING) || isAt(id, Step.QUEUED)) {
                continue; // a repeated request must not restart the wait for a satellite that never responds
            }
            if (standbys.isOpen(id)) {
                standbys.probe(id);
                enter(id, Step.PROBING);
            } else {
                enter(id, Step.QUEUED);
            }
        }
        connectMore();
    }

    private void enter(int satellite, Step step) {
        forget(satellite);
        arrivals.put(satellite, new Arrival(step, nowSeconds));
        switch (step) {
            case QUEUED -> queued.add(satellite);
            case CONNECTING -> handshakes.add(satellite);
            case PROBING, PREPARED -> {}
        }
    }

    private void forget(int satellite) {
        arrivals.remove(satellite);
        queued.remove(satellite);
        handshakes.remove(satellite);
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
            standbys.probe(satellite);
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
        parents.accept(new Notice.Prepared(List.copyOf(unreported)));
        unreported.clear();
    }

    /** Handles the end of a standby connection. */
    void lost(int satellite, String reason) {
        if (isAt(satellite, Step.PROBING)) {
            enter(satellite, Step.QUEUED);
        } else if (isAt(satellite, Step.CONNECTING)) {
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
            } else if (arrival.step() == Step.CONNECTING && standbys.isConfirmed(id)) {
                responded(id);
            } else if (arrival.step() == Step.CONNECTING && ageSeconds >= TIMEOUT_SECONDS) {
                fail(id, "the connection setup timed out");
            } else if (arrival.step() == Step.PREPARED && (ageSeconds >= TIMEOUT_SECONDS || !standbys.isOpen(id))) {
                forget(id);
            }
        });
        connectMore();
    }

    /** Returns the satellites whose standby connections must stay open. */
    List<Satellite> incoming() {
        return arrivals.keySet().stream()
                .filter(id -> !queued.contains(id) && roster.holder(id) != nodeId)
                .flatMap(id -> Stream.ofNullable(roster.satellite(id)))
                .toList();
    }
}
