package carousel.service.maglev.internal.floating;

import carousel.service.maglev.internal.common.host.ProbeTag;
import carousel.service.maglev.internal.floating.FloatingHost.Peers;
import carousel.service.maglev.internal.floating.ProbeBudget.Offer;
import carousel.service.maglev.internal.floating.ProbeBudget.Pace;
import carousel.service.maglev.internal.floating.ProbeBudget.Purpose;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Selects the probes for the addresses of one section that are due in a pass. */
final class AddressProbes {
    // The intervals are a little shorter than multiples of those of the passes, so that no pass misses a probe.
    private static final long WAITING_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long CONTESTED_NANOS = TimeUnit.MILLISECONDS.toNanos(900);
    private static final long OWNER_NANOS = TimeUnit.MILLISECONDS.toNanos(4900);

    /**
     * An address that the node can probe for.
     *
     * @param isNodeMissing whether a member has stopped responding on its interface
     * @param sender sends a probe, and returns whether that has succeeded
     */
    record Target(
            AddressWatch watch, NeighbourPorts.Key port, boolean isNodeMissing, Predicate<Optional<ProbeTag>> sender) {}

    private enum Reason {
        /** The node waits until another host stops answering. */
        HELD,
        /** The owner may have failed. Probes before its eviction let the takeover follow immediately. */
        SUSPICION,
        /** Another host answers for an address that this node serves. */
        CONFLICT,
        OWNED
    }

    /** The addresses of a group take turns, so their number does not raise the rate. */
    private record Group(NeighbourPorts.Key port, Reason reason) {}

    private AddressProbes() {}

    /** Offers the probes to the budget, and returns the nanoseconds until the next routine probe is due. */
    static long offer(Ownership ownership, List<Target> targets, Peers peers, ProbeBudget budget, long nowNanos) {
        Map<Group, List<Target>> groups = new LinkedHashMap<>();
        for (Target target : targets) {
            AddressWatch watch = target.watch();
            boolean isTaking =
                    ownership.isTaking() && !watch.isServed() && watch.holders().isEmpty();
            if (watch.needsUrgentProbe(isTaking, nowNanos)) {
                offer(ownership, target, Pace.IMMEDIATE, Purpose.TAKEOVER, budget, nowNanos);
            } else if (watch.isExamined() && !isTaking) {
                reason(ownership, target)
                        .ifPresent(reason -> groups.computeIfAbsent(
                                        new Group(target.port(), reason), key -> new ArrayList<>())
                                .add(target));
            }
        }
        long nextNanos = Long.MAX_VALUE;
        for (Map.Entry<Group, List<Target>> group : groups.entrySet()) {
            List<Target> members = group.getValue();
            members.sort(Comparator.comparingLong(target -> target.watch().idleNanos(nowNanos)));
            long intervalNanos = intervalNanos(group.getKey().reason(), members, peers);
            long idleNanos = members.get(0).watch().idleNanos(nowNanos);
            if (idleNanos >= intervalNanos) {
                Target next = members.get(members.size() - 1);
                Purpose purpose = next.watch().isServed() ? Purpose.CONFLICT : Purpose.TAKEOVER;
                offer(ownership, next, Pace.ROUTINE, purpose, budget, nowNanos);
                idleNanos = 0;
            }
            nextNanos = Math.min(nextNanos, intervalNanos - idleNanos);
        }
        return nextNanos;
    }

    private static Optional<Reason> reason(Ownership ownership, Target target) {
        boolean isHeld = !target.watch().holders().isEmpty();
        if (target.watch().isServed()) {
            return Optional.of(isHeld ? Reason.CONFLICT : Reason.OWNED);
        }
        if (isHeld) {
            return Optional.of(Reason.HELD);
        }
        return ownership.tag().filter(tag -> target.isNodeMissing()).map(tag -> Reason.SUSPICION);
    }

    private static long intervalNanos(Reason reason, List<Target> members, Peers peers) {
        boolean isLasting = members.get(0).watch().isLasting();
        // The responses to all members count against the limit of the holder's switch port.
        long sharedNanos = WAITING_NANOS * Math.max(1, peers.memberIds().size() - 1);
        return switch (reason) {
            case HELD -> isLasting ? sharedNanos : WAITING_NANOS;
            case SUSPICION -> sharedNanos;
            case CONFLICT -> isLasting ? CONTESTED_NANOS : WAITING_NANOS;
            case OWNED ->
                peers.mayBePartitioned() ? CONTESTED_NANOS : Math.max(CONTESTED_NANOS, OWNER_NANOS / members.size());
        };
    }

    private static void offer(
            Ownership ownership, Target target, Pace pace, Purpose purpose, ProbeBudget budget, long nowNanos) {
        AddressWatch watch = target.watch();
        // An owner must not claim an address of its section that it does not serve.
        Optional<ProbeTag> tag = ownership.tag().filter(own -> watch.isServed() || own.role() != ProbeTag.Role.OWNING);
        budget.offer(
                target.port().link(),
                new Offer(
                        pace,
                        purpose,
                        watch.idleNanos(nowNanos),
                        sentNanos -> watch.probe(() -> target.sender().test(tag), sentNanos)));
    }
}
