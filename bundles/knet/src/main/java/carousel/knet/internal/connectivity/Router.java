package carousel.knet.internal.connectivity;

import carousel.api.internal.SubsystemLog;
import carousel.knet.internal.link.ControlSender;
import carousel.knet.internal.link.HostTable;
import carousel.knet.internal.link.Link;
import carousel.knet.internal.link.LinkStates;
import carousel.knet.internal.link.PeerHost;
import carousel.knet.internal.link.PingHistory;
import carousel.knet.internal.link.RelayPath;
import org.slf4j.Logger;

/**
 * Moves a peer's traffic from a failing link to another link or to a relay, and back (knet-connectivity 5, 6). Traffic
 * moves only to a path on which the peer responds, so a peer that is paused or dead changes no route.
 */
final class Router {
    private static final Logger LOG = SubsystemLog.of("KNET");
    private static final Logger PROBLEM_LOG = SubsystemLog.ofProblems("KNET");
    private static final int CANDIDATES_PER_TICK = 3;

    /**
     * A link that loses this percentage of its round trips is never used for relaying. With 5 % packet loss, the
     * average is 10 %, and a sample of 32 pings can show twice as much.
     */
    private static final int LOSSY_RELAY_PERCENT = 30;

    /**
     * The interval between pings through a healthy relay. A search for a relay also slows down to this interval once it
     * has been unsuccessful for a long time.
     */
    private static final long SLOW_INTERVAL_NANOS = 1_000_000_000L;

    private final HostTable hosts;
    private final LinkStates linkStates;
    private final ControlSender control;
    private final PeerReports reports;
    private final PathProber prober;

    Router(HostTable hosts, LinkStates linkStates, ControlSender control, PeerReports reports, PathProber prober) {
        this.hosts = hosts;
        this.linkStates = linkStates;
        this.control = control;
        this.reports = reports;
        this.prober = prober;
    }

    /**
     * Updates the route to a host.
     *
     * @param watchNanos how long the search for a relay runs at full rate, and how long a failed relay is kept
     * @return whether the host needs another tick
     */
    boolean tick(PeerHost host, long now, long watchNanos, boolean mayRelay) {
        updateLinks(host, now);
        RelayPath relay = host.relay;
        if (!mayRelay
                || hasHealthyLink(host, now)
                || !host.hasLinkSwitchedOn()
                || (!relay.isInUse() && hasLinkComingUp(host))) {
            stopRelaying(host);
            return false;
        }
        PingHistory pings = relay.pings();
        pings.update(now);
        Link firstHop = relay.firstHop();
        if (firstHop != null && (relay.isInUse() ? !pings.isFailing(now) : !pings.isOverdue(now))) {
            if (pings.isIdleFor(now, pings.isSuspect() ? PathProber.MIN_PING_GAP_NANOS : SLOW_INTERVAL_NANOS)) {
                control.pingThrough(firstHop, host, now, true);
            }
            return pings.isSuspect();
        }
        if (firstHop == null && relay.isInUse()) {
            // The relay is unreachable. Record a ping anyway, so that the host counts as not responding.
            host.silence.pingSent(now);
        }
        long searchedNanos = relay.search(now);
        boolean isRecent = searchedNanos < watchNanos;
        if (!isRecent && relay.isInUse()) {
            stopRelaying(host);
        } else if (relay.startRound(now, isRecent ? PathProber.MIN_PING_GAP_NANOS : SLOW_INTERVAL_NANOS)) {
            if (firstHop != null && relay.isInUse()) {
                control.pingThrough(firstHop, host, now, true);
            }
            // Search for a relay without loss first. After half a token timeout, a lossy one is better than no path.
            boolean acceptsLoss = searchedNanos >= watchNanos / 4 && !host.isReachable();
            return pingCandidates(host, now, acceptsLoss) && isRecent;
        }
        return isRecent;
    }

    /** Pings a host through its relay, if it has one and was not pinged within {@code gapNanos}. */
    void probe(PeerHost host, long now, long gapNanos) {
        Link firstHop = host.relay.firstHop();
        if (firstHop != null && host.relay.pings().isIdleFor(now, gapNanos)) {
            control.pingThrough(firstHop, host, now, true);
        }
    }

    /**
     * Handles a host's pong that the node {@code via} has relayed. After two timely pongs in a row, that node is used
     * as the relay to the host.
     */
    void pongReceived(PeerHost host, PeerHost via, long now, long pingNanos, long backlogNanos) {
        RelayPath relay = host.relay;
        Link firstHop = via.active(0);
        if (!host.pongReceived(relay.pings(), now, pingNanos, backlogNanos) || firstHop == null) {
            return;
        }
        host.markCapable();
        PeerHost before = relay.isInUse() ? relay.via() : null;
        if (relay.isSearching() && now - pingNanos <= relay.pings().timeoutNanos()) {
            relay.found(via);
            control.pingThrough(firstHop, host, now, true);
        }
        if (relay.via() != via) {
            return;
        }
        if (!relay.isInUse() && relay.pings().isWorking(now) && !hasHealthyLink(host, now) && !hasLinkComingUp(host)) {
            relay.pings().forgetLosses();
            relay.use();
            for (Link link : host.links()) {
                link.avoid();
            }
            linkStates.routeChanged(host);
        }
        if (relay.isInUse() && before != via) {
            LOG.warn("host: host: {} does not respond on any link; relaying through host {}", host.id, via.id);
        }
    }

    /** Stops using a link that the peer is about to close. */
    void closingReceived(Link link) {
        link.isClosedByPeer = true;
        boolean wasAvoided = link.isAvoided;
        link.avoid();
        if (!wasAvoided && link.isUsable()) {
            LOG.info("link: host: {} link: {} is being closed by the peer", link.host.id, link.number);
            linkStates.routeChanged(link.host);
        }
    }

    /** Stops using a relay for a host and stops avoiding its failing links. Links are then selected as in libknet. */
    void reset(PeerHost host) {
        for (Link link : host.links()) {
            link.isAvoided = false;
            link.isClosedByPeer = false;
            link.largePackets.passed();
        }
        stopRelaying(host);
        if (host.isReachable()) {
            linkStates.routeChanged(host);
        }
    }

    void stopRelaying(PeerHost host) {
        boolean wasInUse = host.relay.isInUse();
        host.relay.clear();
        if (wasInUse) {
            LOG.info("host: host: {} is no longer relayed", host.id);
            linkStates.routeChanged(host);
        }
    }

    private void updateLinks(PeerHost host, long now) {
        for (Link link : host.links()) {
            if (!link.isUsable()) {
                continue;
            }
            if (!link.isAvoided && link.isFailing(now) && hasWorkingLinkOtherThan(link, now)) {
                PROBLEM_LOG.info("link: host: {} link: {} is failing; using another link", host.id, link.number);
                link.avoid();
                linkStates.routeChanged(host);
            } else if (link.isAvoided && hasRecovered(link, now)) {
                link.isAvoided = false;
                link.isClosedByPeer = false;
                linkStates.routeChanged(host);
            }
        }
    }

    /**
     * Returns whether a link that was avoided as failing may carry data again. More pongs are required if another path
     * to the peer is working.
     */
    private static boolean hasRecovered(Link link, long now) {
        if (link.isFailing(now) || !link.pings.isWorking(now)) {
            return false;
        }
        RelayPath relay = link.host.relay;
        boolean hasAlternative = hasHealthyLink(link.host, now)
                || (relay.isInUse()
                        && relay.firstHop() != null
                        && !relay.pings().isFailing(now));
        return !hasAlternative || !link.pings.isSuspect();
    }

    /** A link that has recently lost pings counts only once the failing one answers none at all. */
    private static boolean hasWorkingLinkOtherThan(Link failing, long now) {
        for (Link link : failing.host.links()) {
            boolean isBetter =
                    link.canTakeOver(now) || (failing.pings.isInOutage() && link.isUsable() && !link.isAvoided);
            if (link != failing && isBetter && link.pings.isWorking(now)) {
                return true;
            }
        }
        return false;
    }

    private static boolean hasHealthyLink(PeerHost host, long now) {
        for (Link link : host.links()) {
            if (link.isUsable() && !link.isAvoided && !link.isFailing(now)) {
                return true;
            }
        }
        return false;
    }

    private static boolean hasLinkComingUp(PeerHost host) {
        for (Link link : host.links()) {
            if (!link.isConnected() && link.heartbeat.hasPong() && link.pings.unansweredCount() <= 1) {
                return true;
            }
        }
        return false;
    }

    /**
     * Pings the host through the next few nodes that report a healthy link to it. Returns whether any ping was sent.
     *
     * @param acceptsLoss whether links with less than {@link #LOSSY_RELAY_PERCENT} loss are tried too
     */
    private boolean pingCandidates(PeerHost host, long now, boolean acceptsLoss) {
        PeerHost[] all = hosts.all();
        int sent = 0;
        for (int tried = 0; tried < all.length && sent < CANDIDATES_PER_TICK; tried++) {
            PeerHost candidate = all[host.relay.nextCandidate(all.length)];
            Link firstHop = candidate.active(0);
            if (candidate != host
                    && candidate.isCapable()
                    && firstHop != null
                    && firstHop.worksWithLossBelow(
                            now, acceptsLoss ? LOSSY_RELAY_PERCENT : PingHistory.HIGH_LOSS_PERCENT)
                    && (reports.canRelay(candidate.id, host.id)
                            || (acceptsLoss && reports.hasLink(candidate.id, host.id, LOSSY_RELAY_PERCENT)))) {
                if (sent++ == 0) {
                    // Probe the direct links too, because one that has recovered is preferred to a relay.
                    prober.probe(host, now, ConnectivityMonitor.TICK_NANOS);
                }
                control.pingThrough(firstHop, host, now, true);
            }
        }
        return sent > 0;
    }
}
