package carousel.knet.internal.link;

import carousel.api.internal.knet.Knet;
import carousel.api.knet.LinkPolicy;
import carousel.api.knet.PeerKind;
import carousel.api.knet.Route;
import carousel.knet.internal.HandleCounters;
import carousel.knet.internal.compression.Compression;
import carousel.knet.internal.data.DuplicateWindow;
import carousel.knet.internal.data.Reassembly;
import carousel.knet.internal.data.ReassemblyPool;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A peer node: its links, the links that currently carry data, and the receive state. */
public final class PeerHost {
    /**
     * The number of heartbeats after the last data packet during which duplicates and delayed pings can still arrive:
     * the rest of the current heartbeat, plus a full one.
     */
    private static final int HEARTBEATS_OF_DUPLICATES = 2;

    /**
     * A ping whose timestamp is less than this far behind the newest ping's was delayed in the network. A larger gap
     * means that the peer's clock was reset.
     */
    private static final long LATE_PING_NANOS = 10_000_000_000L;

    /** A ping that is only this many data packets behind was overtaken by them. */
    private static final int MAX_OVERTAKING_PACKETS = 64;

    private static final long KEY_MISMATCH_NANOS = 60_000_000_000L;

    public final int id;
    public final String name;
    public final DuplicateWindow window = new DuplicateWindow();
    public final Reassembly reassembly;
    public final SilenceClock silence = new SilenceClock();
    public final OutageSeries outages = new OutageSeries();
    public final RelayPath relay = new RelayPath();
    public final PlannedOutage plannedOutage = new PlannedOutage();

    private final @Nullable Link[] linksByNumber = new @Nullable Link[Knet.MAX_LINKS];

    /** Copied on every change, so that callbacks can add or remove links during an iteration. */
    private Link[] links = new Link[0];

    private final @Nullable Link[] active = new @Nullable Link[Knet.MAX_LINKS];
    private int activeCount;

    /** The reachability that {@link LinkStates} last reported. */
    boolean wasReachable;

    private int lastTimedSequence;
    private int lastUntimedSequence;
    private boolean dataSinceUntimedPing;
    private boolean pinged;
    private long newestPingNanos;
    private boolean isCarousel;

    /** The software that the peer last ran. Unlike {@link #isCarousel}, it is kept while the peer is unreachable. */
    private PeerKind kind = PeerKind.UNKNOWN;

    private boolean exchangesPongData;

    private boolean hadKeyMismatch;
    private long keyMismatchNanos;

    /** Whether the peer's current process has sent data. */
    private boolean hasSentData;

    /** Heartbeats since the peer's last data packet, capped at HEARTBEATS_OF_DUPLICATES. */
    private int quietHeartbeats;

    private int lastCompressModel;

    public PeerHost(int id, String name, ReassemblyPool pool, HandleCounters counters) {
        this.id = id;
        this.name = name;
        this.reassembly = new Reassembly(pool, counters);
    }

    public @Nullable Link link(int number) {
        return linksByNumber[number];
    }

    public void setLink(int number, @Nullable Link link) {
        linksByNumber[number] = link;
        links = Arrays.stream(linksByNumber).filter(Objects::nonNull).toArray(Link[]::new);
    }

    /** Returns a snapshot of the links in number order. The caller must not modify the array. */
    public Link[] links() {
        return links;
    }

    /** Returns whether the configuration wants a link to this host. */
    boolean hasEnabledLink() {
        return Arrays.stream(links).anyMatch(Link::isSwitchedOn);
    }

    /**
     * Returns the first link with this peer address, or null. Data packets are matched to links this way (knet-wire
     * 3.1). Links can share an address, so a disabled link is returned only if no other matches.
     */
    public @Nullable Link linkFrom(InetAddress source) {
        Link disabled = null;
        for (Link link : links) {
            if (link.isFrom(source)) {
                if (link.isSwitchedOn()) {
                    return link;
                }
                disabled = disabled == null ? link : disabled;
            }
        }
        return disabled;
    }

    public boolean isReachable() {
        return activeCount > 0 || relay.isInUse();
    }

    /** Returns how data is sent to the peer. */
    public Route route() {
        if (activeCount > 0) {
            return Route.DIRECT;
        }
        return relay.isInUse() ? Route.RELAYED : Route.NONE;
    }

    /** Returns the node that forwards the peer's data, or 0. */
    public int relayId() {
        PeerHost via = relay.via();
        return via != null && route() == Route.RELAYED ? via.id : 0;
    }

    /**
     * Returns the best link for sending a connectivity report: the first active link, or else any enabled link, or else
     * null.
     */
    @Nullable
    Link bestLink() {
        if (activeCount > 0) {
            return active[0];
        }
        for (Link link : links) {
            if (link.isEnabled()) {
                return link;
            }
        }
        return null;
    }

    /** Returns the ping history of the route in use, or null if the peer has no enabled link. */
    public @Nullable PingHistory routePings() {
        if (route() == Route.RELAYED) {
            return relay.pings();
        }
        Link link = bestLink();
        return link == null ? null : link.pings;
    }

    /** Returns whether the peer responds on the route in use. */
    public boolean isResponding(long now) {
        PingHistory pings = routePings();
        return pings != null && pings.isResponding(now);
    }

    /** Returns false if the administrator has disabled or removed all links to the peer. */
    public boolean hasLinkSwitchedOn() {
        for (Link link : links) {
            if (link.isSwitchedOn()) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether a link other than this one could still carry data to the peer. */
    public boolean hasUsableLinkOtherThan(Link closing) {
        for (Link link : links) {
            if (link != closing && link.isUsable() && !link.isClosedByPeer) {
                return true;
            }
        }
        return false;
    }

    /** Records a ping on a link, or through a relay if the link is null. */
    void pingSent(@Nullable Link link, long now) {
        (link == null ? relay.pings() : link.pings).sent(now);
        if (isOnRoute(link)) {
            silence.pingSent(now);
        }
    }

    /** Records a pong on a path, and returns whether it is the first response to a known ping. */
    public boolean pongReceived(PingHistory path, long now, long pingNanos, long backlogNanos) {
        if (!path.answered(now, pingNanos, backlogNanos)) {
            return false;
        }
        Link best = bestLink();
        if (best != null) {
            if (!isReachable() && best.heartbeat.exceedsTimeout(now - pingNanos - backlogNanos)) {
                return true; // So late a pong brings no link up, so the peer stays as unusable as a silent one.
            }
            outages.answered(now, silence.runningNanos(now), Math.max(now - pingNanos, backlogNanos), best.heartbeat);
        }
        long nextPingAgeNanos = isOnRoute(null) ? relay.pings().ageOfFirstPingAfter(now, pingNanos) : -1;
        for (Link link : links) {
            if (isOnRoute(link)) {
                nextPingAgeNanos = Math.max(nextPingAgeNanos, link.pings.ageOfFirstPingAfter(now, pingNanos));
            }
        }
        silence.answered(now, pingNanos, nextPingAgeNanos);
        return true;
    }

    /**
     * Returns whether data for the peer is sent over this link, or over the relay if the link is null. Only pings on
     * that path count towards the time that the peer has been silent.
     */
    private boolean isOnRoute(@Nullable Link link) {
        return link == null ? activeCount == 0 : !isReachable() || isActive(link);
    }

    /** Returns the kind of cluster engine that the peer last ran, such as Carousel or Corosync. */
    public PeerKind kind() {
        return kind;
    }

    /** Returns whether the peer understands Carousel's own packet types (knet-connectivity 1). */
    public boolean isCapable() {
        return kind == PeerKind.CAROUSEL;
    }

    /**
     * Records that the peer supports connectivity reports and relaying. Call it when a pong shows this, which can be
     * earlier than the peer's next ping.
     */
    public void markCapable() {
        kind = PeerKind.CAROUSEL;
    }

    /** Returns whether the peer attaches data to its pongs, and accepts such pongs (knet-connectivity 10). */
    public boolean exchangesPongData() {
        return exchangesPongData;
    }

    /** Records that a pong of the peer has carried data. */
    public void pongDataReceived() {
        exchangesPongData = isCapable();
    }

    /** Records a packet from the peer's address that has a different key or encryption settings. */
    public void keyMismatch(long now) {
        hadKeyMismatch = true;
        keyMismatchNanos = now;
    }

    /**
     * Returns whether the peer is unreachable and sent a packet with a different key or crypto settings in the last
     * minute.
     */
    public boolean hasKeyMismatch(long now) {
        return hadKeyMismatch && !isReachable() && now - keyMismatchNanos < KEY_MISMATCH_NANOS;
    }

    /** Returns the number of links that the link policy has selected for sending. */
    public int activeCount() {
        return activeCount;
    }

    /** Returns the active link at this index, or null if the index is not below {@link #activeCount}. */
    public @Nullable Link active(int index) {
        return active[index];
    }

    boolean isActive(Link link) {
        for (int i = 0; i < activeCount; i++) {
            if (active[i] == link) {
                return true;
            }
        }
        return false;
    }

    /**
     * Selects the active links according to the policy, in link order (knet-wire 2.7). A link that is marked as avoided
     * is selected only if no other link or relay is available.
     */
    void chooseActive(LinkPolicy policy) {
        chooseActive(policy, false);
        if (activeCount == 0 && !relay.isInUse()) {
            chooseActive(policy, true);
        }
    }

    private void chooseActive(LinkPolicy policy, boolean includeAvoided) {
        activeCount = 0;
        for (Link link : links) {
            if (!link.isUsable() || (link.isAvoided && !includeAvoided)) {
                continue;
            }
            Link best = active[0];
            if (policy != LinkPolicy.PASSIVE || activeCount == 0 || best == null) {
                active[activeCount++] = link;
            } else if (link.settings().priority() > best.settings().priority()) {
                active[0] = link;
            }
        }
        for (int i = activeCount; i < Knet.MAX_LINKS; i++) {
            active[i] = null;
        }
    }

    /** Moves the first active link to the end, for round robin. */
    public void rotateActive() {
        Link first = active[0];
        System.arraycopy(active, 1, active, 0, activeCount - 1);
        active[activeCount - 1] = first;
    }

    /**
     * Records that a data packet arrived, even a duplicate. This stops the next ping that is not a regular heartbeat
     * from clearing the window of sequence numbers used to detect duplicates (knet-wire 3.7).
     */
    public void dataReceived() {
        hasSentData = true;
        quietHeartbeats = 0;
        dataSinceUntimedPing = true;
    }

    /**
     * Updates the duplicate window from a ping's sequence number, which reveals a restart of the peer (knet-wire 3.7).
     *
     * @param sentNanos the peer's timestamp in the ping
     * @return whether the peer has restarted
     */
    public boolean pingReceived(
            int sequence, boolean timed, long sentNanos, PeerKind senderKind, boolean acceptsPongData) {
        isCarousel = senderKind != PeerKind.COROSYNC;
        if (kind == PeerKind.UNKNOWN && !isReachable()) {
            silence.clear(); // the earlier pings were probably sent before the peer had started
        }
        boolean isLate = pinged && isOvertaken(sentNanos, newestPingNanos);
        if (!isLate || senderKind != PeerKind.CAROUSEL) {
            kind = senderKind;
            exchangesPongData = acceptsPongData;
        }
        if (isLate) {
            // Ignore a delayed ping. libknet 1.25 does not: it mistakes a late sequence number 0 for a restart, clears
            // the duplicate window, and delivers duplicates from other active links.
            return false;
        }
        pinged = true;
        newestPingNanos = sentNanos;
        if (timed) {
            // A restart normally shows as the pings' sequence number returning to 0. If the old process sent its first
            // data and exited before its next ping, the number never left 0. libknet misses such a restart and drops
            // the new process's data as duplicates.
            boolean hasExitedEarly = isCarousel && hasSentData && quietHeartbeats == HEARTBEATS_OF_DUPLICATES;
            boolean hasRestarted = sequence == 0 && (lastTimedSequence != 0 || hasExitedEarly);
            if (hasRestarted) {
                restarted();
            } else if (hasCounterFallen(sequence)) {
                resetWindow(0);
            }
            lastTimedSequence = sequence;
            return hasRestarted;
        }
        if (sequence != lastUntimedSequence) {
            lastUntimedSequence = sequence;
            if (!dataSinceUntimedPing) {
                resetWindow(sequence);
            }
            dataSinceUntimedPing = false;
        }
        reassembly.expire(window.reference());
        window.moveTo(sequence);
        return false;
    }

    /** Returns whether a ping shows a restart whose first pings, with the sequence number 0, were lost. */
    private boolean hasCounterFallen(int sequence) {
        int behind = window.reference() - sequence;
        return sequence < Math.min(lastTimedSequence, DuplicateWindow.SLOTS)
                && behind > MAX_OVERTAKING_PACKETS
                && behind < DuplicateWindow.SLOTS;
    }

    /** Returns whether a packet was delayed, given its time and the newest time seen, both on the peer's clock. */
    public static boolean isOvertaken(long sentNanos, long newestNanos) {
        long ageNanos = newestNanos - sentNanos;
        return ageNanos > 0 && ageNanos < LATE_PING_NANOS;
    }

    void countHeartbeat() {
        quietHeartbeats = Math.min(quietHeartbeats + 1, HEARTBEATS_OF_DUPLICATES);
    }

    /** Returns whether a link to the peer is up, or is coming up. */
    boolean hasCountedPong() {
        for (Link link : links) {
            if (link.isConnected() || link.heartbeat.hasPong()) {
                return true;
            }
        }
        return false;
    }

    /** Records that a complete message compressed with this model was received. */
    public void compressedReceived(int model) {
        lastCompressModel = model;
    }

    /**
     * Returns whether it is safe to send the peer a message compressed with this model. libknet crashes if it receives
     * zstd while configured for another model or none (knet-wire 10.2), so a libknet peer must have sent zstd first.
     */
    public boolean canReceive(int model) {
        return model != Compression.ZSTD || isCarousel || lastCompressModel == Compression.ZSTD;
    }

    /** Resets the state of an unreachable peer, because its next packets may come from a new process. */
    public void reset() {
        resetWindow(0);
        pinged = false;
        isCarousel = false;
        lastCompressModel = Compression.NONE;
    }

    /** Resets the receive state after a restart of the peer, so that new packets are not taken for duplicates. */
    public void restarted() {
        outages.peerRestarted();
        resetWindow(0);
        hasSentData = false;
        lastTimedSequence = 0;
        for (Link link : links) {
            link.peerRestarted();
        }
    }

    private void resetWindow(int newReference) {
        window.reset(newReference);
        reassembly.clear();
    }
}
