package carousel.knet.internal.connectivity;

import carousel.api.knet.Knet;
import carousel.api.knet.PeerKind;
import carousel.knet.internal.link.ControlSender;
import carousel.knet.internal.link.Host;
import carousel.knet.internal.link.HostTable;
import carousel.knet.internal.link.LargePacketCheck;
import carousel.knet.internal.link.Link;
import carousel.knet.internal.link.LinkStates;
import carousel.knet.internal.link.PingHistory;

/** Sends additional pings and full-size probes on links that may have failed (knet-connectivity 3, 7). */
final class Prober {
    /** A ping that another cause sent this recently replaces the ping of a tick. */
    static final long MIN_PING_GAP_NANOS = ConnectivityMonitor.TICK_NANOS / 2;

    /** A daemon or older node that has been silent for longer is assumed to be stopped. */
    private static final long STOPPED_NANOS = 60_000_000_000L;

    private final HostTable hosts;
    private final LinkStates linkStates;
    private final ControlSender control;

    Prober(HostTable hosts, LinkStates linkStates, ControlSender control) {
        this.hosts = hosts;
        this.linkStates = linkStates;
        this.control = control;
    }

    /** Pings each link to a host once, unless it has just been pinged. */
    void probe(Host host, long now) {
        boolean canSend = false;
        for (int number = 0; number < Knet.MAX_LINKS; number++) {
            Link link = host.link(number);
            if (link != null && link.isEnabled()) {
                canSend = true;
                ping(link, now, ConnectivityMonitor.TICK_NANOS);
            }
        }
        if (!canSend || !host.isReachable()) {
            host.silence.pingSent(now); // even without a ping, because the peer may see this node as silent
        }
    }

    /** Starts a check for the loss of large packets on each link to a host that carries data. */
    void checkLargePackets(Host host, long now) {
        for (int i = 0; i < host.activeCount(); i++) {
            Link link = host.active(i);
            if (link != null) {
                startLargePacketCheck(link, now);
            }
        }
    }

    /**
     * Continues probing a host.
     *
     * @param isWatched whether the host has fallen silent so recently that even its links that are down are probed
     * @return whether the host needs another tick
     */
    boolean tick(Host host, long now, boolean isWatched) {
        boolean needsAlternative = isWatched;
        for (int number = 0; number < Knet.MAX_LINKS; number++) {
            Link link = host.link(number);
            if (link != null && link.isEnabled()) {
                link.pings.update(now);
                needsAlternative |= link.isConnected() && !link.isAvoided && link.pings.isOverdue(now);
            }
        }
        boolean isBusy = isWatched;
        for (int number = 0; number < Knet.MAX_LINKS; number++) {
            Link link = host.link(number);
            if (link == null || !link.isEnabled()) {
                continue;
            }
            boolean isChecking = continueLargePacketCheck(link, now);
            if (link.isConnected() ? isChecking || needsAlternative || link.pings.isSuspect() : isWatched) {
                ping(link, now, MIN_PING_GAP_NANOS);
                isBusy = true;
            }
        }
        return isBusy;
    }

    /** Pings a link unless its newest ping is younger than the gap, or it must recover at the normal ping interval. */
    void ping(Link link, long now, long gapNanos) {
        if (link.pings.isIdleFor(now, gapNanos) && (link.isConnected() || mayRecoverQuickly(link.host, now))) {
            control.ping(link, true);
        }
    }

    /**
     * Returns whether a link to this host may come up within a few round trips. It may not while another link works.
     * It may not among daemons either, because the ring would stall until their slower links are up too.
     */
    boolean mayRecoverQuickly(Host host, long now) {
        if (!host.isCapable() || host.activeCount() > 0) {
            return false;
        }
        for (Host other : hosts.all()) {
            boolean isSlower = other.kind() == PeerKind.COROSYNC || other.kind() == PeerKind.OLDER_CAROUSEL;
            if (isSlower && other.silence.wallNanos(now) < STOPPED_NANOS) {
                return false;
            }
        }
        return true;
    }

    private void startLargePacketCheck(Link link, long now) {
        if (link.isConnected() && !link.pings.isOverdue(now) && link.largePackets.start(now)) {
            control.probeDataMtu(link, linkStates.dataMtuBytes());
        }
    }

    /** Returns whether a check is running. */
    private boolean continueLargePacketCheck(Link link, long now) {
        LargePacketCheck check = link.largePackets;
        if (check.isBlocked()) {
            startLargePacketCheck(link, now);
        }
        if (!check.isRunning()) {
            return false;
        }
        if (!link.isConnected()
                || link.pings.isOverdue(now)
                || link.pings.lossPercent(now) >= PingHistory.HIGH_LOSS_PERCENT) {
            check.abort(); // small packets are lost too
        } else if (check.countMiss(now, link.pings.timeoutNanos())) {
            if (check.hasFailed()) {
                linkStates.largePacketsLost(link);
            }
            if (check.isRunning()) {
                control.probeDataMtu(link, linkStates.dataMtuBytes());
            }
        }
        return check.isRunning();
    }
}
