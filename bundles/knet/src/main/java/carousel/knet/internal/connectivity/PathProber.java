package carousel.knet.internal.connectivity;

import carousel.api.internal.knet.ConnectivitySettings;
import carousel.api.knet.PeerKind;
import carousel.knet.internal.link.ControlSender;
import carousel.knet.internal.link.HostTable;
import carousel.knet.internal.link.LargePacketCheck;
import carousel.knet.internal.link.Link;
import carousel.knet.internal.link.LinkStates;
import carousel.knet.internal.link.PeerHost;
import carousel.knet.internal.link.PingHistory;
import java.util.concurrent.TimeUnit;

/** Sends additional pings and full-size probes on links that may have failed (knet-connectivity 3, 7). */
final class PathProber {
    /** A periodic probe skips a path that was pinged within this time for any other reason. */
    static final long MIN_PING_GAP_NANOS = ConnectivityMonitor.TICK_NANOS / 2;

    /** A peer that sends no reports and has been silent for longer than this is assumed to be stopped. */
    private static final long STOPPED_NANOS = 60_000_000_000L;

    /** Repeated probes of responsive peers are this far apart on average, whatever the size of the cluster. */
    private static final long ROUND_NANOS_PER_PEER = 25_000_000L;

    private final HostTable hosts;
    private final LinkStates linkStates;
    private final ControlSender control;
    private long tokenNanos;

    PathProber(HostTable hosts, LinkStates linkStates, ControlSender control) {
        this.hosts = hosts;
        this.linkStates = linkStates;
        this.control = control;
    }

    void configure(ConnectivitySettings settings) {
        tokenNanos = TimeUnit.MILLISECONDS.toNanos(settings.tokenMillis());
    }

    /**
     * Returns the interval between repeated probes of a peer that responds. It is at most a sixth of the token timeout,
     * because it can delay the moment at which an isolated node notices the silence of its peers.
     */
    long roundNanos() {
        return Math.max(
                ConnectivityMonitor.TICK_NANOS, Math.min(ROUND_NANOS_PER_PEER * hosts.all().length, tokenNanos / 6));
    }

    /** Pings each link to a host once, unless it was pinged within {@code gapNanos}. */
    void probe(PeerHost host, long now, long gapNanos) {
        boolean canSend = false;
        for (Link link : host.links()) {
            if (link.isEnabled()) {
                canSend = true;
                ping(link, now, gapNanos);
            }
        }
        if (!canSend || !host.isReachable()) {
            // count the peer as silent even without a ping, because it may count this node as silent
            host.silence.pingSent(now);
        }
    }

    /** Starts checking whether large packets are lost, on each of the host's links that currently carries data. */
    void checkLargePackets(PeerHost host, long now) {
        for (int i = 0; i < host.activeCount(); i++) {
            Link link = host.active(i);
            if (link != null) {
                startLargePacketCheck(link, now);
            }
        }
    }

    /**
     * Pings the suspect links to a host. Called at each tick of the monitor.
     *
     * @param isWatched whether the host recently fell silent, in which case links that are down are pinged too
     * @return whether the host needs another tick
     */
    boolean tick(PeerHost host, long now, boolean isWatched) {
        boolean needsAlternative = isWatched;
        for (Link link : host.links()) {
            if (link.isEnabled()) {
                link.pings.update(now);
                needsAlternative |= link.isConnected() && !link.isAvoided && link.pings.isOverdue(now);
            }
        }
        boolean isBusy = isWatched;
        for (Link link : host.links()) {
            if (!link.isEnabled()) {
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

    /**
     * Pings a link unless it was pinged within {@code gapNanos}. A link that is down is pinged only if {@link
     * #mayRecoverQuickly} allows it.
     */
    void ping(Link link, long now, long gapNanos) {
        if (link.pings.isIdleFor(now, gapNanos) && (link.isConnected() || mayRecoverQuickly(link.host, now))) {
            control.ping(link, true);
        }
    }

    /**
     * Returns whether extra pings may be used to bring a failed link to this host up within a few round trips. They are
     * not used while another link to the host works. They are also not used while peers that send no reports run,
     * because those peers recover their links more slowly, and the ring would stall until they have. A short
     * planned outage is an exception, because both nodes are still in the ring.
     */
    boolean mayRecoverQuickly(PeerHost host, long now) {
        if (host.activeCount() > 0) {
            return false;
        }
        if (host.plannedOutage.isYoungerThan(now, tokenNanos)) {
            return true;
        }
        if (!host.isCapable()) {
            return false;
        }
        for (PeerHost other : hosts.all()) {
            boolean isSlower = other.kind() == PeerKind.COROSYNC || other.kind() == PeerKind.CAROUSEL_WITHOUT_REPORTS;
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

    /** Advances the check for lost large packets, and returns whether it is still running. */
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
                || link.pings.lossPercent() >= PingHistory.HIGH_LOSS_PERCENT) {
            check.abort(); // small packets are lost too, so size is not the cause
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
