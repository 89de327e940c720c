package carousel.service.maglev.internal.floating;

import carousel.service.maglev.internal.common.host.ProbeTag;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;

/**
 * Records which other hosts answer for one floating address, and which nodes probe for it. Silence is counted in probes,
 * not in time, so a pause of this process is no evidence. Thread-safe.
 */
final class AddressWatch {
    /** A host is silent when it has not responded to this many probes in a row. */
    private static final int SILENT_PROBES = 3;

    /** How long the first probes wait for a response. An unknown host may be slow. */
    private static final long FIRST_TIMEOUT_NANOS = millis(200);

    /** How long a later probe waits if the owner's kernel responds. It adds to the outage of a takeover. */
    private static final long KERNEL_TIMEOUT_NANOS = millis(45);

    /** The same if the owner's process responds. */
    private static final long PROCESS_TIMEOUT_NANOS = millis(95);

    /** The same if that process has responded before, because it may only be collecting garbage. */
    private static final long LIVE_PROCESS_TIMEOUT_NANOS = millis(290);

    /** How long an unanswered probe shows that the address is free. */
    private static final long FRESH_NANOS = millis(1500);

    /** How long an owner counts after its own probe, if it does not receive this node's. It probes once a second. */
    private static final long DEAF_OWNER_NANOS = millis(2500);

    /** How long a host must answer before it is reported. It may be a failed owner whose address is about to expire. */
    private static final long LASTING_NANOS = millis(5000);

    private static final long TAG_NANOS = millis(10_000);
    private static final int MAX_HOSTS = 64;

    /** The latest probe of another node, and when it arrived. */
    record Contender(ProbeTag tag, long nanos) {}

    private static final class Claim {
        int missedProbes;
        boolean hasResponded;
        long receivedNanos;
    }

    // By MAC address.
    private final SortedMap<Long, Claim> claims = new TreeMap<>();
    private final Map<Long, Contender> contenders = new HashMap<>();

    final AnnouncementSchedule announcements = new AnnouncementSchedule();

    /** Accepts the MAC addresses of this host and of the ring's owner, as of the last {@link #update}. */
    private LongPredicate isExpected = _ -> false;

    private boolean isAnsweredByKernel = true;
    private boolean isServed;
    private int firstProbes;
    private boolean isExamined;
    private boolean isCleared;
    private int unansweredProbes;
    private long probedNanos;
    private boolean isSuspect;
    private long unclaimedNanos;
    private boolean wasClaimed;
    private boolean isLasting;

    private static long millis(long count) {
        return TimeUnit.MILLISECONDS.toNanos(count);
    }

    /** Records a response or an announcement. */
    synchronized void claimed(long mac, long nowNanos) {
        claim(mac, nowNanos).ifPresent(claim -> {
            claim.missedProbes = 0;
            claim.hasResponded = true;
        });
    }

    /** Records another node's probe. */
    synchronized void probedBy(long mac, ProbeTag tag, long nowNanos) {
        if (contenders.size() < MAX_HOSTS || contenders.containsKey(mac)) {
            contenders.put(mac, new Contender(tag, nowNanos));
        }
        if (tag.role() == ProbeTag.Role.OWNING) {
            var _ = claim(mac, nowNanos);
        } else if (claims.containsKey(mac)) {
            isSuspect = true; // that node has released the address
        }
    }

    private Optional<Claim> claim(long mac, long nowNanos) {
        if (claims.size() >= MAX_HOSTS && !claims.containsKey(mac)) {
            return Optional.empty();
        }
        Claim claim = claims.computeIfAbsent(mac, key -> new Claim());
        claim.receivedNanos = nowNanos;
        return Optional.of(claim);
    }

    /**
     * Evaluates the responses so far, and returns whether a host has stopped answering.
     *
     * @param isOwn accepts this host's MAC addresses
     * @param isOwner accepts those of the ring's owner, which releases the address when the ring elects another
     * @param isSettled whether this node knows the owners; until then, any host may be the rightful one
     */
    synchronized boolean update(LongPredicate isOwn, LongPredicate isOwner, boolean isSettled, long nowNanos) {
        isExpected = isOwn.or(isOwner);
        claims.keySet().removeIf(isOwn::test);
        contenders
                .entrySet()
                .removeIf(entry -> isOwn.test(entry.getKey())
                        || nowNanos - entry.getValue().nanos() > TAG_NANOS);
        boolean isAnswered = claims.values().stream().anyMatch(claim -> claim.hasResponded && claim.missedProbes == 0);
        if (isAnswered || isServed || nowNanos - probedNanos > FRESH_NANOS) {
            unansweredProbes = 0;
        }
        claims.keySet().removeIf(isOwner::test);
        boolean hasTimedOut = hasTimedOut(nowNanos);
        isExamined |= hasTimedOut && firstProbes == SILENT_PROBES;
        boolean hasEnded = hasTimedOut
                && claims.values()
                        .removeIf(claim -> claim.missedProbes >= SILENT_PROBES
                                && (claim.hasResponded || nowNanos - claim.receivedNanos > DEAF_OWNER_NANOS));
        if (!wasClaimed || !isSettled) {
            unclaimedNanos = nowNanos;
        }
        wasClaimed = !claims.isEmpty();
        isCleared |= isExamined && !wasClaimed;
        isLasting = wasClaimed && (isLasting || nowNanos - unclaimedNanos >= LASTING_NANOS);
        return hasEnded;
    }

    /** Returns whether a frame from a host about this address is normal, so that it needs no early pass. */
    synchronized boolean expects(long mac) {
        return isExpected.test(mac);
    }

    /**
     * Forgets the claims of expected hosts, as {@link #update} does, and returns whether no other remains. An old claim
     * of the owner would delay a takeover.
     */
    synchronized boolean forgetExpectedClaims() {
        claims.keySet().removeIf(isExpected::test);
        return claims.isEmpty();
    }

    private boolean hasTimedOut(long nowNanos) {
        long processNanos = claims.isEmpty() ? PROCESS_TIMEOUT_NANOS : LIVE_PROCESS_TIMEOUT_NANOS;
        long laterNanos = isAnsweredByKernel ? KERNEL_TIMEOUT_NANOS : processNanos;
        return idleNanos(nowNanos) >= (isExamined ? laterNanos : FIRST_TIMEOUT_NANOS);
    }

    /** Forgets the other hosts, because the node can no longer probe for the address. */
    synchronized void forget() {
        claims.clear();
        contenders.clear();
    }

    synchronized void setAnsweredByKernel(boolean isKernel) {
        isAnsweredByKernel = isKernel;
    }

    synchronized void setServed(boolean isNowServed) {
        isServed = isNowServed;
    }

    synchronized boolean isServed() {
        return isServed;
    }

    /** Returns whether the first probes are complete. */
    synchronized boolean isExamined() {
        return isExamined;
    }

    /** Returns whether, at some time since the first probes, no host other than the ring's owner has answered. */
    synchronized boolean isCleared() {
        return isCleared;
    }

    /** Returns the MAC addresses of the other hosts that answer, apart from the ring's owner. */
    synchronized List<Long> holders() {
        return List.copyOf(claims.keySet());
    }

    /** Returns whether other hosts have answered for so long that the node reports them. */
    synchronized boolean isLasting() {
        return isLasting;
    }

    /** Returns the nodes that have probed in the last seconds, by MAC address. */
    synchronized Map<Long, Contender> contenders() {
        return Map.copyOf(contenders);
    }

    /** Returns whether the last probes were recent, and no host at all has responded to them. */
    synchronized boolean isFree(long nowNanos) {
        return claims.isEmpty()
                && (unansweredProbes > SILENT_PROBES || (unansweredProbes == SILENT_PROBES && hasTimedOut(nowNanos)));
    }

    /** Makes a probe urgent if a host has answered, because it has probably released the address. */
    synchronized void suspectHolders() {
        isSuspect = !claims.isEmpty();
    }

    /** Returns whether a holder has yet to respond to a probe, and does not count as silent yet. */
    synchronized boolean isInDoubt() {
        return claims.values().stream().anyMatch(claim -> claim.hasResponded && claim.missedProbes > 0);
    }

    /** Returns whether a probe is due that decides about a takeover, or about the end of a conflict. */
    synchronized boolean needsUrgentProbe(boolean isTaking, long nowNanos) {
        boolean isNeeded = firstProbes < SILENT_PROBES || isSuspect || isInDoubt() || (isTaking && !isFree(nowNanos));
        return isNeeded && hasTimedOut(nowNanos);
    }

    /** Returns the time since the last probe. */
    synchronized long idleNanos(long nowNanos) {
        return firstProbes == 0 ? Long.MAX_VALUE : nowNanos - probedNanos;
    }

    /** Sends a probe with {@code sender}, and counts it if that returns true. No response is recorded meanwhile. */
    synchronized void probe(BooleanSupplier sender, long nowNanos) {
        if (sender.getAsBoolean()) {
            firstProbes = Math.min(firstProbes + 1, SILENT_PROBES);
            unansweredProbes = Math.min(unansweredProbes + 1, SILENT_PROBES + 1);
            claims.values().forEach(claim -> claim.missedProbes = Math.min(claim.missedProbes + 1, SILENT_PROBES));
            probedNanos = nowNanos;
            isSuspect = false;
        }
    }
}
