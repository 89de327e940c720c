package carousel.itest.simulator.check;

import carousel.api.internal.totem.ConfigurationChange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Checks each change of membership: E-7, E-8, E-10 to E-15 and E-24. */
final class ViewChecker {
    private final ViolationFactory violations;
    /** The sequence number of each node's last ring, kept across restarts. */
    private final Map<Integer, Long> lastSequences = new HashMap<>();

    private long changes;
    private boolean stable;

    ViewChecker(ViolationFactory violations) {
        this.violations = violations;
    }

    /** Returns the number of rings installed, summed over all nodes. */
    long changes() {
        return changes;
    }

    /** E-24: from now on, until faults are expected again, no membership may change. */
    void stable(boolean isStable) {
        stable = isStable;
    }

    /** Notes that a node has lost its stored ring sequence number, so that its numbers restart. */
    void storeLost(int node) {
        lastSequences.remove(node);
    }

    void changed(NodeLog log, ConfigurationChange change, long packets) {
        violations.require(!stable, "E-24: {} got {} without a fault", log, change);
        RingRecord ring = log.committed;
        if (ring == null || !ring.id.equals(change.ring())) {
            throw violations.violation("E-13: {} got {}, but committed to {}", log, change, ring);
        }
        if (change.kind() == ConfigurationChange.Kind.TRANSITIONAL) {
            transitional(log, change, packets);
        } else {
            regular(log, ring, change, packets);
            changes++;
        }
        log.note(change);
    }

    private void transitional(NodeLog log, ConfigurationChange change, long packets) {
        violations.require(log.transitional == null, "E-14: {} got two transitional configurations", log);
        ConfigurationChange old = log.last(ConfigurationChange.Kind.REGULAR);
        List<Integer> members = old == null ? List.of() : old.members();
        violations.require(
                members.containsAll(change.members())
                        && (old == null || change.members().contains(log.node)),
                "E-8: {} got {} after {}",
                log,
                change,
                old);
        violations.require(
                change.left().equals(minus(members, change.members()))
                        && change.joined().isEmpty(),
                "E-14: {} got {} after {}",
                log,
                change,
                old);
        log.transitional = change;
        log.positionBefore = log.nextUncut;
        log.messagesAfter = 0;
        log.packetsAtTransitional = packets;
    }

    private void regular(NodeLog log, RingRecord ring, ConfigurationChange change, long packets) {
        ConfigurationChange transitional = log.transitional;
        if (transitional == null || !transitional.ring().equals(change.ring())) {
            throw violations.violation("E-14: {} got {} after {}", log, change, transitional);
        }
        violations.require(change.members().contains(log.node), "E-11: {} got {}", log, change);
        violations.require(
                change.members().equals(ring.members),
                "E-10: {} got {}, but the ring was created with {}",
                log,
                change,
                ring.members);
        violations.require(
                change.members().containsAll(transitional.members()),
                "E-8: {} got {} after {}",
                log,
                change,
                transitional);
        violations.require(
                change.left().isEmpty() && change.joined().equals(minus(change.members(), transitional.members())),
                "E-14: {} got {} after {}",
                log,
                change,
                transitional);
        Long before = lastSequences.put(log.node, change.ring().sequence());
        violations.require(
                before == null || Long.compareUnsigned(before, change.ring().sequence()) < 0,
                "E-12: {} got {} after the sequence {}",
                log,
                change,
                before);
        transition(
                ring,
                new RingTransition(
                        log,
                        log.installed,
                        transitional,
                        log.positionBefore,
                        log.packetsAtTransitional - log.packetsAtInstallation,
                        packets - log.packetsAtTransitional,
                        log.messagesAfter));
        log.installed = ring;
        log.transitional = null;
        log.next = 0;
        log.nextUncut = 0;
        log.packetsAtInstallation = packets;
        log.synchronised = false;
        log.barriers.clear();
        for (int joined : change.joined()) {
            if (joined != log.node) {
                log.partlyReceived.add(joined);
            }
        }
    }

    /**
     * Checks that nodes from the same previous ring delivered the same messages and list each other (E-7, E-8, E-15).
     */
    private void transition(RingRecord ring, RingTransition transition) {
        for (RingTransition other : ring.installers) {
            boolean together = transition.from() != null && transition.from() == other.from();
            checkTransitionalSet(transition, other, together, ring);
            checkTransitionalSet(other, transition, together, ring);
        }
        ring.installers.add(transition);
        @Nullable RingRecord from = transition.from();
        if (from == null) {
            return;
        }
        RingTransition first = ring.firstFrom.putIfAbsent(from, transition);
        if (first != null) {
            violations.require(
                    transition
                            .transitional()
                            .members()
                            .equals(first.transitional().members()),
                    "E-8: to ring {}, {}, but {}",
                    ring,
                    transition,
                    first);
            violations.require(
                    transition.deliveredTheSameAs(first),
                    "E-7: from ring {} to {}, {}, but {}",
                    from,
                    ring,
                    transition,
                    first);
        }
    }

    private void checkTransitionalSet(RingTransition one, RingTransition other, boolean together, RingRecord ring) {
        if (one.transitional().members().contains(other.log().node) != together) {
            throw violations.violation(
                    "E-8: to ring {}, {} came from {} and {} from {}, but {}",
                    ring,
                    one.log(),
                    one.from(),
                    other.log(),
                    other.from(),
                    one);
        }
    }

    private static List<Integer> minus(List<Integer> from, List<Integer> without) {
        List<Integer> rest = new ArrayList<>(from);
        rest.removeAll(without);
        return rest;
    }
}
