package carousel.service.satellite.internal;

import carousel.api.internal.CertificateValidity;
import carousel.api.internal.NodeNames;
import carousel.api.satellite.SatelliteOverview;
import carousel.api.satellite.SatelliteStatus;
import carousel.api.satellite.SatelliteStatus.State;
import carousel.satellite.link.PeerText;
import carousel.satellite.link.TrustAnchor;
import carousel.service.satellite.internal.config.Satellite;
import carousel.service.satellite.internal.roster.Notice;
import carousel.service.satellite.internal.roster.Notice.Outcome;
import carousel.service.satellite.internal.roster.Roster;
import carousel.service.satellite.internal.roster.RosterMessage;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lists the satellites with their state. Only the parent that connects to a satellite learns why that fails, its
 * release and its credentials, so the parents exchange these outcomes. Use it on the event loop only.
 */
final class SatelliteStatuses {
    /** Limits the size of the one notice per second, to about 20 KiB with typical reasons. */
    private static final int MAX_OUTCOMES_PER_NOTICE = 200;

    private static final Outcome UNKNOWN = new Outcome(State.CONNECTING, "", null, "");

    private final Roster roster;
    private final Map<Long, String> anchorNames = new HashMap<>();
    private final Supplier<NodeNames> names;
    private final Map<Integer, Outcome> outcomes = new HashMap<>();
    /** The satellites whose outcome all present parents have received. */
    private final Set<Integer> shared = new HashSet<>();

    private final Map<Integer, Outcome> unsent = new LinkedHashMap<>();

    SatelliteStatuses(Roster roster, Supplier<NodeNames> names) {
        this.roster = roster;
        this.names = names;
    }

    /** Records that a satellite is connected to this parent. {@code anchorId} is 0 for a connection without TLS. */
    void connected(int satellite, @Nullable CertificateValidity certificate, long anchorId, String release) {
        if (certificate != null) {
            unsent.put(
                    satellite,
                    new Outcome(State.CONNECTED, "", certificate.expiry(), release, certificate.start(), anchorId));
        } else if (anchorId != 0 || !release.isEmpty()) {
            unsent.put(satellite, new Outcome(State.CONNECTED, "", null, release, Instant.EPOCH, anchorId));
        } else {
            unsent.remove(satellite);
        }
    }

    /** Sets the join secrets and authorities that this parent accepts, each with its name. */
    void setAnchors(Map<TrustAnchor, String> anchors) {
        anchorNames.clear();
        anchors.forEach((anchor, name) -> anchorNames.put(anchor.id(), name));
    }

    /** Records a failure of this parent. A repeated failure causes no traffic. */
    void failed(int satellite, boolean isAuthentication, String reason) {
        Outcome before = unsent.getOrDefault(satellite, outcomes.get(satellite));
        Outcome outcome = Objects.requireNonNullElse(before, UNKNOWN)
                .withState(
                        isAuthentication ? State.AUTHENTICATION_FAILED : State.UNREACHABLE, PeerText.printable(reason));
        if (!shared.contains(satellite) || !outcome.equals(before)) {
            unsent.put(satellite, outcome);
        }
    }

    /** Sends the oldest outcomes that the other parents do not have yet. */
    void flush(Consumer<Notice> parents) {
        Map<Integer, Outcome> batch = new TreeMap<>();
        unsent.entrySet().stream()
                .limit(MAX_OUTCOMES_PER_NOTICE)
                .forEach(entry -> batch.put(entry.getKey(), entry.getValue()));
        if (!batch.isEmpty()) {
            unsent.keySet().removeAll(batch.keySet());
            parents.accept(new Notice.Outcomes(batch));
        }
    }

    void received(int sender, Notice.Outcomes notice) {
        notice.bySatellite().forEach((satellite, outcome) -> {
            boolean isCurrent = roster.holder(satellite) == (outcome.isConnected() ? sender : 0);
            if (isCurrent && roster.satellite(satellite) != null) {
                outcomes.put(satellite, outcome);
                shared.add(satellite);
            }
        });
    }

    void received(RosterMessage message) {
        if (message.kind() == RosterMessage.Kind.HELD) {
            message.satellites().forEach(outcomes::remove);
        } else if (message.kind() == RosterMessage.Kind.STATE) {
            shared.clear(); // the sender is new, or has reloaded its configuration
            outcomes.entrySet()
                    .removeIf(entry -> roster.satellite(entry.getKey()) == null
                            || (roster.holder(entry.getKey()) != 0
                                    && !entry.getValue().isConnected()));
        }
    }

    /** Returns all configured satellites. {@code pins} has the parent of each pinned satellite. */
    List<SatelliteStatus> satellites(Map<Integer, Integer> pins) {
        NodeNames nodes = names.get();
        return roster.satellites().values().stream()
                .map(satellite -> status(satellite, pins.getOrDefault(satellite.nodeId(), 0), nodes))
                .toList();
    }

    private SatelliteStatus status(Satellite satellite, int pin, NodeNames nodes) {
        int id = satellite.nodeId();
        Outcome outcome = outcomes.get(id);
        State state = State.CONNECTING;
        String reason;
        if (roster.holder(id) != 0) {
            state = State.CONNECTED;
            reason = "";
        } else if (outcome != null && !outcome.isConnected()) {
            state = outcome.state();
            reason = outcome.reason();
        } else if (roster.requestedParent(id) != 0) {
            state = State.MOVING;
            reason = "it is moving to " + nodes.name(roster.requestedParent(id));
        } else if (roster.connector(id) != 0) {
            reason = nodes.name(roster.connector(id)) + " is trying to connect";
        } else {
            reason = "the parents are exchanging their state";
        }
        Outcome last = Objects.requireNonNullElse(outcome, UNKNOWN);
        String credentials = last.anchorId() == 0
                ? ""
                : anchorNames.getOrDefault(last.anchorId(), "a secret or certificate that this parent does not accept");
        return new SatelliteStatus(
                id,
                satellite.name(),
                satellite.hostAndPort(),
                roster.holder(id),
                state,
                reason,
                pin,
                last.certificateExpiry(),
                last.release(),
                last.certificateStart(),
                credentials);
    }

    List<SatelliteOverview.Parent> parents() {
        return roster.parents().stream()
                .map(id -> new SatelliteOverview.Parent(id, roster.heldCount(id), roster.isDraining(id)))
                .toList();
    }
}
