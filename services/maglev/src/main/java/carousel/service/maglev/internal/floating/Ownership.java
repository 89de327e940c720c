package carousel.service.maglev.internal.floating;

import carousel.service.maglev.internal.common.config.FloatingSettings;
import carousel.service.maglev.internal.common.host.ProbeTag;
import carousel.service.maglev.internal.common.host.ProbeTag.Role;
import carousel.service.maglev.internal.common.reconcile.AddressReadiness.Level;
import carousel.service.maglev.internal.floating.AddressWatch.Contender;
import carousel.service.maglev.internal.floating.FloatingHost.Assignment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which addresses of one section this node serves. The election chooses an owner within a ring. This class adds
 * what the addresses' own network shows about hosts outside that ring:
 *
 * <ul>
 *   <li>The node takes an address only after unanswered probes, or from a member that releases it.
 *   <li>Of two owners in different rings, the one with the lower {@link ProbeTag#outranks rank} releases the section.
 *   <li>An owner keeps its addresses against any other host, so that a misconfigured one cannot stop the service.
 * </ul>
 *
 * <p>Not thread-safe.
 */
final class Ownership {
    private static final Logger LOG = LoggerFactory.getLogger("MAGLEV");

    /** How long a node without quorum waits after it has become able to serve. It may be about to join the owner. */
    private static final long JOIN_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** The same for a section without probes, which has no other protection against a second owner. */
    private static final long UNPROBED_JOIN_NANOS = TimeUnit.SECONDS.toNanos(6);

    /** How long a node leaves free addresses to a waiting node of another ring that outranks it. */
    private static final long PRECEDENCE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A node of another ring probes at least once a second, so it has stopped if it is silent for this long. */
    private static final long CONTENDER_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** After a longer gap between two passes, another node may have found that this process does not answer. */
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** This host's ability to serve one address, from worst to best. */
    enum Condition {
        BROKEN,
        /** Another program on this host has the address. */
        TAKEN,
        /** Another host has the address, or another address of its section. */
        ANSWERED,
        PENDING,
        READY;

        static Condition of(Level level) {
            return switch (level) {
                case BLOCKED -> BROKEN;
                case PENDING -> PENDING;
                case READY -> READY;
            };
        }
    }

    /**
     * One address in one pass. A section without addresses has one candidate, which stands for its commands.
     *
     * @param condition what the host knows without probes
     * @param isMissing whether the address belongs on an interface while it is served, and is not there
     */
    record Candidate(AddressWatch watch, Condition condition, boolean isMissing) {}

    /**
     * The result of a pass. {@link AddressWatch#isServed} has the result for each address.
     *
     * @param usable how many addresses the node offers to serve
     * @param isPending whether that number may rise soon
     * @param isWaiting whether only another holder or the first checks keep the node from offering addresses
     * @param isMaster whether the node serves addresses, or is restoring them
     * @param isRestoring whether it has lost all of them. It must not win a merge against a node that serves them.
     */
    record Decision(int usable, boolean isPending, boolean isWaiting, boolean isMaster, boolean isRestoring) {}

    private final int nodeId;
    private boolean isAble;
    private long ableSinceNanos;
    private boolean isTaking;
    private long takingSinceNanos;
    private boolean isMaster;
    private boolean isRestoring;
    private long decidedNanos;
    private long foreignClaims;
    private long claims;
    private Optional<ProbeTag> tag = Optional.empty();
    private List<Contender> contenders = List.of();

    Ownership(int nodeId) {
        this.nodeId = nodeId;
    }

    /** Runs once in each pass. {@code priorityChange} is the sum of the checks' weights. */
    Decision decide(
            FloatingSettings floating,
            Assignment assignment,
            int priorityChange,
            Set<Long> ownMacs,
            List<Candidate> candidates,
            long nowNanos) {
        boolean mayOwn = assignment.peers().hasQuorum() || !floating.needsQuorum();
        ProbeTag own = new ProbeTag(Role.OWNING, floating.effectivePriority(nodeId, priorityChange), nodeId);
        boolean hasConflictEnded = observe(floating, assignment, mayOwn, ownMacs, candidates, nowNanos);
        if (isMaster && yields(floating, own, priorityChange)) {
            isMaster = false;
            candidates.forEach(candidate -> candidate.watch().setServed(false));
        }
        dropMissing(candidates);
        boolean holdsAny = candidates.stream().anyMatch(each -> each.watch().isServed());
        boolean isHandedOver = assignment.peers().handedOver().contains(floating.name());
        boolean awaitsRing = isJoining(floating, candidates, nowNanos)
                && !assignment.peers().hasQuorum()
                && !isMaster
                && !isHandedOver;
        boolean awaitsNode = floating.isProbed() && !holdsAny && isHeldByNode(candidates, assignment);
        List<Condition> conditions = candidates.stream()
                .map(candidate -> condition(floating, candidate, awaitsNode, awaitsRing))
                .toList();
        boolean isBroken = isBroken(floating, candidates);
        boolean isIncomplete = floating.isWhole()
                && conditions.stream()
                        .anyMatch(each -> holdsAny ? each.compareTo(Condition.ANSWERED) < 0 : each != Condition.READY);
        boolean isElected = assignment.owned().contains(floating.name()) && !isIncomplete;

        boolean wasMaster = isMaster;
        serve(floating, candidates, conditions, isElected, isHandedOver, own, nowNanos);
        boolean servesAny = candidates.stream().anyMatch(each -> each.watch().isServed());
        isMaster = servesAny || (wasMaster && isTaking);
        boolean wasPaused = nowNanos - decidedNanos > PAUSE_NANOS
                && floating.addresses().stream().anyMatch(FloatingSettings.Address::isBalanced);
        boolean isRestored = isRestoring && !isTaking;
        if (wasMaster
                && servesAny
                && (hasConflictEnded || isRestored || wasPaused || foreignClaims != assignment.foreignClaims())) {
            claims++;
            candidates.forEach(candidate -> candidate.watch().announcements.restart());
        }
        isRestoring &= isTaking;
        foreignClaims = assignment.foreignClaims();
        decidedNanos = nowNanos;
        tag = mayOwn ? tag(floating, own, servesAny, nowNanos) : Optional.empty();

        int usable = isIncomplete
                ? 0
                : (int) conditions.stream().filter(Condition.READY::equals).count();
        boolean isPending = !isBroken
                && (conditions.contains(Condition.PENDING)
                        || (conditions.contains(Condition.ANSWERED)
                                && candidates.stream()
                                        .noneMatch(each -> each.watch().isLasting())));
        return new Decision(usable, isPending, usable == 0 && !isBroken, isMaster, isMaster && !servesAny);
    }

    /** Evaluates the received frames, and returns whether a host has stopped answering. */
    private boolean observe(
            FloatingSettings floating,
            Assignment assignment,
            boolean mayOwn,
            Set<Long> ownMacs,
            List<Candidate> candidates,
            long nowNanos) {
        Set<Long> owners = assignment.peers().ownerMacs().getOrDefault(floating.name(), Set.of());
        boolean hasEnded = false;
        for (Candidate candidate : candidates) {
            hasEnded |= candidate
                    .watch()
                    .update(
                            mac -> ownMacs.contains(mac) || !floating.isProbed(),
                            owners::contains,
                            mayOwn && assignment.isSettled(),
                            nowNanos);
        }
        if (hasEnded) {
            candidates.forEach(candidate -> candidate.watch().suspectHolders());
        }
        contenders = candidates.stream()
                .flatMap(candidate -> candidate.watch().contenders().values().stream())
                .filter(other ->
                        !assignment.peers().memberIds().contains(other.tag().nodeId()))
                .toList();
        return hasEnded;
    }

    /** Returns whether a probe since the last pass shows that a node of another ring should be the owner. */
    private boolean yields(FloatingSettings floating, ProbeTag own, int priorityChange) {
        // Without a failing check, preemption waits until the rings have merged, when it needs no interruption.
        boolean isWeakened = priorityChange < floating.bestPriorityChange();
        Optional<ProbeTag> better = contender(
                decidedNanos,
                other -> other.role() == Role.OWNING
                        ? other.outranks(own)
                        : other.role() == Role.PREEMPTING && isWeakened && other.priority() > own.priority());
        better.ifPresent(other -> LOG.warn(
                "Node {} is outside this ring, and {} the floating address {} with the priority {}. This node has {},"
                        + " and releases it.",
                Integer.toUnsignedString(other.nodeId()),
                other.role() == Role.OWNING ? "also owns" : "waits for",
                floating.name(),
                other.priority(),
                own.priority()));
        return better.isPresent();
    }

    private Optional<ProbeTag> contender(long sinceNanos, Predicate<ProbeTag> filter) {
        return contenders.stream()
                .filter(other -> other.nanos() - sinceNanos >= 0)
                .map(Contender::tag)
                .filter(filter)
                .findFirst();
    }

    /** Another node may have taken an address that has vanished from this host, so it needs probes like a new one. */
    private void dropMissing(List<Candidate> candidates) {
        for (Candidate candidate : candidates) {
            if (candidate.isMissing() && candidate.watch().isServed()) {
                candidate.watch().setServed(false);
                isRestoring = true;
            }
        }
    }

    private static boolean isBroken(FloatingSettings floating, List<Candidate> candidates) {
        Predicate<Candidate> isBroken = candidate -> candidate.condition() == Condition.BROKEN;
        return floating.isWhole()
                ? candidates.stream().anyMatch(isBroken)
                : candidates.stream().allMatch(isBroken);
    }

    /** Records since when the host has been able to serve, and returns whether that is too short to have found a ring. */
    private boolean isJoining(FloatingSettings floating, List<Candidate> candidates, long nowNanos) {
        if (!isAble) {
            ableSinceNanos = nowNanos;
        }
        isAble = !isBroken(floating, candidates);
        return nowNanos - ableSinceNanos < (floating.isProbed() ? JOIN_NANOS : UNPROBED_JOIN_NANOS);
    }

    /** Returns whether a node outside this ring answers for an address. The others of the section then stay with it. */
    private static boolean isHeldByNode(List<Candidate> candidates, Assignment assignment) {
        return candidates.stream()
                .map(Candidate::watch)
                .anyMatch(watch -> watch.holders().stream()
                        .flatMap(mac -> nodeIdOf(mac, watch, assignment).stream())
                        .anyMatch(id -> !assignment.peers().memberIds().contains(id)));
    }

    /** Returns the id of the node with a MAC address, if it has been a member or has probed for the address. */
    static Optional<Integer> nodeIdOf(long mac, AddressWatch watch, Assignment assignment) {
        return Optional.ofNullable(assignment.peers().nodeIdsByMac().get(mac))
                .or(() -> Optional.ofNullable(watch.contenders().get(mac))
                        .map(other -> other.tag().nodeId()));
    }

    private static Condition condition(
            FloatingSettings floating, Candidate candidate, boolean awaitsNode, boolean awaitsRing) {
        AddressWatch watch = candidate.watch();
        if (watch.isServed() || candidate.condition().compareTo(Condition.ANSWERED) < 0) {
            return candidate.condition();
        }
        if (floating.isProbed() && (awaitsNode || !watch.holders().isEmpty())) {
            return Condition.ANSWERED;
        }
        return awaitsRing || (floating.isProbed() && !watch.isExamined()) ? Condition.PENDING : candidate.condition();
    }

    /** Takes all new addresses in the same pass, because a response for any of them can stop the takeover. */
    private void serve(
            FloatingSettings floating,
            List<Candidate> candidates,
            List<Condition> conditions,
            boolean isElected,
            boolean isHandedOver,
            ProbeTag own,
            long nowNanos) {
        List<AddressWatch> gained = new ArrayList<>();
        for (int i = 0; i < candidates.size(); i++) {
            AddressWatch watch = candidates.get(i).watch();
            if (!isElected || conditions.get(i) != Condition.READY) {
                watch.setServed(false);
            } else if (!watch.isServed()) {
                gained.add(watch);
            }
        }
        if (!isTaking) {
            takingSinceNanos = nowNanos;
        }
        boolean defers = !isMaster
                && nowNanos - takingSinceNanos < PRECEDENCE_NANOS
                && contender(nowNanos - PRECEDENCE_NANOS, other -> other.role() != Role.OWNING && other.outranks(own))
                        .isPresent();
        boolean mayTake = !floating.isProbed()
                || isHandedOver
                || (!defers && gained.stream().allMatch(watch -> watch.isFree(nowNanos)));
        isTaking = !gained.isEmpty() && !mayTake;
        if (mayTake) {
            gained.forEach(watch -> {
                watch.setServed(true);
                watch.announcements.restart();
            });
        }
    }

    private Optional<ProbeTag> tag(FloatingSettings floating, ProbeTag own, boolean servesAny, long nowNanos) {
        if (servesAny) {
            return Optional.of(own);
        }
        long delayNanos = TimeUnit.MILLISECONDS.toNanos(floating.preemption().delayMillis());
        boolean preempts = floating.preemption().appliesTo(nodeId)
                && nowNanos - ableSinceNanos >= Math.max(JOIN_NANOS, delayNanos);
        return isAble
                ? Optional.of(new ProbeTag(preempts ? Role.PREEMPTING : Role.WAITING, own.priority(), nodeId))
                : Optional.empty();
    }

    /** Returns the tag for this node's probes. It is empty if the node cannot become the owner. */
    Optional<ProbeTag> tag() {
        return tag;
    }

    /** Returns whether the node is elected, and probes before it takes addresses. */
    boolean isTaking() {
        return isTaking;
    }

    /** Returns a number that rises whenever another node may have claimed the addresses while this one was the owner. */
    long claims() {
        return claims;
    }

    /** Returns whether a node outside this ring would take the addresses. */
    boolean hasContender(long nowNanos) {
        return contender(nowNanos - CONTENDER_NANOS, other -> true).isPresent();
    }
}
