package carousel.knet.internal.connectivity;

import carousel.api.internal.RingCandidates;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.knet.Connectivity;
import carousel.api.internal.knet.ConnectivitySettings;
import carousel.api.internal.knet.HeartbeatUser;
import carousel.api.internal.knet.KnetListener;
import carousel.api.knet.ConnectivityView;
import carousel.api.knet.NodeReport;
import carousel.api.knet.PeerKind;
import carousel.api.knet.Route;
import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.knet.internal.link.ControlSender;
import carousel.knet.internal.link.HostTable;
import carousel.knet.internal.link.Link;
import carousel.knet.internal.link.LinkStates;
import carousel.knet.internal.link.PeerHost;
import carousel.knet.internal.link.PingHistory;
import carousel.knet.internal.wire.Ping;
import carousel.knet.internal.wire.Report;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides when to probe paths, reroute traffic and send connectivity reports. It runs at each heartbeat while all paths
 * are healthy, and otherwise every 100 ms.
 */
public final class ConnectivityMonitor implements Connectivity {
    static final long TICK_NANOS = 100_000_000L;

    /** A tick comes early when a report is due, but not sooner than this, so that many silent peers share a report. */
    private static final long MIN_TICK_NANOS = 20_000_000L;

    /**
     * A peer that is silent for this long is probed and reported to the other peers at every tick. The time is long
     * enough that a single lost ping does not trigger this.
     */
    private static final long WATCH_FROM_NANOS = 250_000_000L;

    /** After a call of {@link #probeAll}, all silent peers are probed at every tick for this long. */
    private static final long REQUEST_NANOS = 1_000_000_000L;

    /** After the monitor is enabled or disabled, this many heartbeats send an extra ping to notify the peers. */
    private static final int ANNOUNCEMENTS = 3;

    private final int nodeId;
    private final EventLoop loop;
    private final HostTable hosts;
    private final ControlSender control;
    private final KnetListener listener;
    private final PauseDetector pauses;
    private final PeerReports reports;
    private final DuplicateHosts duplicates = new DuplicateHosts();
    private final PathProber prober;
    private final Router router;
    private final Reporter reporter;
    private final LoopTimer timer;
    private ConnectivitySettings settings = ConnectivitySettings.OFF;
    private @Nullable HeartbeatUser user;
    private long requestNanos;
    private boolean hasNews;
    private boolean needsReset;
    private int announcementsLeft;
    private boolean isClosed;

    /** Creates a monitor that is disabled. */
    public ConnectivityMonitor(
            int nodeId,
            EventLoop loop,
            HostTable hosts,
            LinkStates linkStates,
            ControlSender control,
            KnetListener listener) {
        this.nodeId = nodeId;
        this.loop = loop;
        this.hosts = hosts;
        this.control = control;
        this.listener = listener;
        pauses = new PauseDetector(hosts);
        reports = new PeerReports(nodeId, hosts);
        prober = new PathProber(hosts, linkStates, control);
        router = new Router(hosts, linkStates, control, reports, prober);
        reporter = new Reporter(nodeId, loop.nanoTime(), hosts, control, pauses);
        timer = loop.newTimer(this::tick);
        requestNanos = loop.nanoTime() - REQUEST_NANOS;
    }

    /** Returns whether the node probes and reports. */
    public boolean isEnabled() {
        return settings.enabled() && !isClosed;
    }

    /** Returns whether the node also relays, and exchanges data in pongs. */
    public boolean supportsFailover() {
        return isEnabled() && settings.supportsFailover();
    }

    /** Lets the user of the heartbeat send its pings, which replace regular ones that are due. */
    public void beforeHeartbeat() {
        if (user != null && supportsFailover()) {
            user.heartbeat();
        }
    }

    /** Runs the checks that accompany each heartbeat. */
    public void heartbeat() {
        pauses.heartbeat(loop.nanoTime());
        if (announcementsLeft > 0) {
            announcementsLeft--;
            control.pingReachableHosts();
        }
        if (needsReset) {
            needsReset = false;
            for (PeerHost host : hosts.all()) {
                router.reset(host);
            }
        }
        if (!timer.isRunning()) {
            tick();
        }
    }

    private void tick() {
        if (!isEnabled()) {
            return;
        }
        long now = loop.nanoTime();
        pauses.check(now);
        long tokenNanos = TimeUnit.MILLISECONDS.toNanos(settings.tokenMillis());
        long evictionNanos = user == null ? tokenNanos : user.evictionSilenceNanos();
        long watchNanos = 2 * tokenNanos;
        boolean isRingWaiting = now - requestNanos < Math.max(3 * TICK_NANOS, tokenNanos / 10);
        long roundNanos = prober.roundNanos();
        boolean canSend = control.canSend();
        boolean isBusy = false;
        long delayNanos = TICK_NANOS;
        for (PeerHost host : hosts.all()) {
            if (!canSend) {
                host.plannedOutage.begin(now);
            } else if (host.plannedOutage.isActive() && hasWorkingRoute(host, now)) {
                host.plannedOutage.end(now);
            }
            long silenceNanos = host.silence.wallNanos(now);
            boolean isWatched = silenceNanos >= WATCH_FROM_NANOS
                    && (silenceNanos < watchNanos || now - requestNanos < REQUEST_NANOS);
            boolean isHostBusy = prober.tick(host, now, isWatched);
            isHostBusy |= router.tick(host, now, watchNanos, settings.supportsFailover());
            isBusy |= isHostBusy;
            // Once the ring has dealt with a silent peer, further news of it would only slow down the synchronisation.
            boolean isOfInterest = isRingWaiting || silenceNanos < tokenNanos;
            hasNews |= isHostBusy && isOfInterest;
            reporter.observe(host, now, isWatched);
            if (isWatched && isOfInterest) {
                delayNanos = Math.min(delayNanos, reporter.repeatSilence(host, now, roundNanos, evictionNanos));
            }
        }
        if (delayNanos < TICK_NANOS) {
            timer.start(Math.max(delayNanos, MIN_TICK_NANOS));
        }
        if (reporter.tick(now) || isBusy) {
            wake();
        }
        if (hasNews) {
            hasNews = false;
            listener.connectivityChanged();
        }
    }

    private static boolean hasWorkingRoute(PeerHost host, long now) {
        PingHistory pings = host.routePings();
        return host.isReachable() && pings != null && pings.isWorking(now);
    }

    private void wake() {
        if (isEnabled() && !timer.isRunning()) {
            timer.start(TICK_NANOS);
        }
    }

    /** Returns the longest time that a packet which is processed now may have waited for a late event loop, or 0. */
    public long backlogNanos(long now) {
        return pauses.backlogNanos(now);
    }

    /** Pings back if a ping arrives on a link that is down, because the link may work again. */
    public void pingReceived(Link link, long now) {
        if (isEnabled() && link.isEnabled() && !link.isConnected()) {
            prober.ping(link, now, TICK_NANOS);
        }
    }

    /** Returns whether the ring has a host as a member, or waits for it to become one. */
    public boolean isNeededByRing(PeerHost host) {
        return user instanceof RingCandidates ring && ring.isCandidate(host.id);
    }

    /** Returns whether a link that is down may send the next ping immediately after each pong, to come up sooner. */
    public boolean mayRecoverQuickly(Link link, long now) {
        return isEnabled() && prober.mayRecoverQuickly(link.host, now);
    }

    /**
     * Probes the direct links to a host that sent or was the target of a relayed ping. Pings are relayed only when a
     * direct path is broken.
     */
    public void relayedPingReceived(PeerHost host) {
        if (!host.relay.isInUse()) {
            prober.probe(host, loop.nanoTime(), TICK_NANOS);
            wake();
        }
    }

    /** Handles a pong from {@code host} that the node {@code via} has forwarded. */
    public void relayedPongReceived(PeerHost host, PeerHost via, long pingNanos, long backlogNanos) {
        router.pongReceived(host, via, loop.nanoTime(), pingNanos, backlogNanos);
    }

    /** Passes the data of a valid pong, if it has any, to the user of the heartbeat. */
    public void readPongData(PeerHost host, ByteBuffer pong, int at, int length) {
        if (length == Ping.LENGTH_WITH_DATA && user != null && supportsFailover()) {
            host.pongDataReceived();
            user.readPong(host.id, Ping.nanoTime(pong, at), pong, at + Ping.LENGTH);
        }
    }

    /** Stores a valid report. */
    public void reportReceived(PeerHost host, ByteBuffer packet, int at, int length) {
        Report.Sender sender = Report.sender(packet, at);
        duplicates.reported(host.id, host.name, sender.startNanos(), loop.nanoTime(), Reporter.periodNanos(hosts));
        boolean hasRestarted = reports.store(
                host,
                sender,
                Report.entries(packet, at, length),
                loop.nanoTime(),
                pauses.backlogNanos(loop.nanoTime()));
        if (hasRestarted) {
            reporter.forget(host);
            host.restarted(); // the restart went unnoticed because the new process's first pings were lost
        }
        hasNews = true;
        wake();
    }

    /** Forgets the reports of a peer's earlier process, and sends the new process a complete report. */
    public void peerRestarted(PeerHost host) {
        reports.forget(host.id);
        reporter.forget(host);
    }

    /** Moves the traffic off a link that the peer is about to close. */
    public void closingReceived(Link link) {
        beginOutageIfLast(link);
        router.closingReceived(link);
        wake();
    }

    /** Notifies the peer that a link is about to be closed while this node keeps running. */
    public void announceClosing(Link link) {
        if (!isEnabled()) {
            return;
        }
        beginOutageIfLast(link);
        if (link.host.isCapable()) {
            control.closing(link);
        }
    }

    private void beginOutageIfLast(Link closing) {
        if (closing.isUsable() && !closing.host.hasUsableLinkOtherThan(closing)) {
            closing.host.plannedOutage.begin(loop.nanoTime());
        }
    }

    /** Pings the peers that a planned change has cut off, because their links may just have been reopened. */
    public void linksReopened() {
        for (PeerHost host : hosts.all()) {
            if (isEnabled() && host.plannedOutage.isActive()) {
                prober.probe(host, loop.nanoTime(), 0);
                wake();
            }
        }
    }

    /** Forgets a host that has been removed from the table. */
    public void hostRemoved(PeerHost removed) {
        reports.remove(removed.id);
        duplicates.remove(removed.id);
        reporter.forget(removed);
        router.stopRelaying(removed);
        for (PeerHost host : hosts.all()) {
            if (host.relay.via() == removed) {
                router.stopRelaying(host);
            }
        }
    }

    /** Returns a problem for each node id that two machines use. Thread-safe. */
    public List<Problem> problems() {
        return duplicates.problems(loop.nanoTime());
    }

    /** Stops the monitor permanently. */
    public void close() {
        isClosed = true;
        timer.cancel();
    }

    @Override
    public void configure(ConnectivitySettings changed) {
        if (settings.enabled() && !changed.enabled()) {
            needsReset = true; // reset routes later: doing so here would call the listener
            reports.clear();
        }
        control.setCapable(changed.enabled(), changed.supportsFailover());
        if (settings.enabled() != changed.enabled() || settings.supportsFailover() != changed.supportsFailover()) {
            announcementsLeft = ANNOUNCEMENTS;
            control.pingReachableHosts();
        }
        settings = changed;
        prober.configure(changed);
        reporter.configure(changed);
    }

    @Override
    public void probeAll() {
        if (!isEnabled()) {
            return;
        }
        long now = loop.nanoTime();
        long gapNanos = now - requestNanos < REQUEST_NANOS ? prober.roundNanos() : TICK_NANOS;
        requestNanos = now;
        for (PeerHost host : hosts.all()) {
            prober.checkLargePackets(host, now);
            prober.probe(host, now, gapNanos);
            router.probe(host, now, gapNanos);
        }
        wake();
    }

    @Override
    public boolean isCapable(int hostId) {
        PeerHost host = hosts.find(hostId);
        return host != null && host.isCapable();
    }

    @Override
    public PeerKind kind(int hostId) {
        PeerHost host = hosts.find(hostId);
        return host == null ? PeerKind.UNKNOWN : host.kind();
    }

    @Override
    public void setHeartbeatUser(HeartbeatUser heartbeatUser) {
        user = heartbeatUser;
        control.setHeartbeatUser(heartbeatUser);
    }

    @Override
    public boolean hasHeartbeatUser(int hostId) {
        PeerHost host = hosts.find(hostId);
        return host != null && host.exchangesPongData();
    }

    @Override
    public void ping(int hostId) {
        PeerHost host = hosts.find(hostId);
        if (host == null || !isEnabled()) {
            return;
        }
        if (host.isReachable()) {
            control.pingOnRoute(host);
        } else {
            prober.probe(host, loop.nanoTime(), TICK_NANOS);
        }
    }

    @Override
    public Route route(int hostId) {
        PeerHost host = hosts.find(hostId);
        return host == null ? Route.NONE : host.route();
    }

    @Override
    public long unansweredNanos(int hostId) {
        PeerHost host = hosts.find(hostId);
        return host == null ? 0 : host.silence.runningNanos(checkedTime());
    }

    @Override
    public long unansweredWallNanos(int hostId) {
        PeerHost host = hosts.find(hostId);
        return host == null ? 0 : host.silence.wallNanos(loop.nanoTime());
    }

    @Override
    public long earlierOutagesNanos(int hostId) {
        PeerHost host = hosts.find(hostId);
        long now = loop.nanoTime();
        return host == null ? 0 : host.outages.nanosBefore(now - host.silence.wallNanos(now));
    }

    @Override
    public long sinceOutageNanos(int hostId) {
        PeerHost host = hosts.find(hostId);
        return host == null ? Long.MAX_VALUE : host.outages.sinceNanos(loop.nanoTime());
    }

    @Override
    public long roundTripNanos(int hostId) {
        PingHistory pings = pingsOf(hostId);
        return pings == null ? 0 : pings.roundTripNanos();
    }

    @Override
    public int lossPercent(int hostId) {
        PingHistory pings = pingsOf(hostId);
        return pings == null ? 0 : pings.lossPercent();
    }

    @Override
    public boolean isSuspect(int hostId) {
        PingHistory pings = pingsOf(hostId);
        return pings != null && pings.isUnsteady();
    }

    @Override
    public boolean isLossy(int hostId) {
        PingHistory pings = pingsOf(hostId);
        return pings != null && pings.isLossy(loop.nanoTime());
    }

    private @Nullable PingHistory pingsOf(int hostId) {
        PeerHost host = hosts.find(hostId);
        return host == null ? null : host.routePings();
    }

    @Override
    public long sinceOwnPauseNanos() {
        return pauses.sinceLastNanos(checkedTime());
    }

    @Override
    public long sincePlannedOutageNanos(int hostId) {
        PeerHost host = hosts.find(hostId);
        return host == null ? Long.MAX_VALUE : host.plannedOutage.sinceNanos(loop.nanoTime());
    }

    @Override
    public long reportAgeNanos(int observerId, int hostId) {
        return reports.ageNanos(observerId, hostId, loop.nanoTime());
    }

    @Override
    public long reportedUnansweredNanos(int observerId, int hostId) {
        return reports.unansweredNanos(observerId, hostId);
    }

    @Override
    public void publish(ByteBuffer note) {
        if (note.remaining() > MAX_NOTE_BYTES) {
            throw new IllegalArgumentException(
                    "The note has " + note.remaining() + " bytes, expected at most " + MAX_NOTE_BYTES + ".");
        }
        if (reporter.publish(note)) {
            wake();
        }
    }

    @Override
    public void repeatNote(int copies) {
        if (isEnabled()) {
            reporter.repeatNote(copies, loop.nanoTime());
        }
    }

    @Override
    public ByteBuffer note(int hostId) {
        return reports.note(hostId);
    }

    @Override
    public long noteDelayNanos(int hostId) {
        return reports.noteDelayNanos(hostId);
    }

    @Override
    public long noteAgeNanos(int hostId) {
        return reports.noteAgeNanos(hostId, loop.nanoTime());
    }

    @Override
    public ConnectivityView view() {
        long now = checkedTime();
        List<NodeReport> rows = new ArrayList<>();
        rows.add(reporter.snapshot(now));
        rows.addAll(reports.snapshot(now));
        return new ConnectivityView(nodeId, rows);
    }

    /** Returns the current time, after checking whether this node's event loop has just been paused. */
    private long checkedTime() {
        long now = loop.nanoTime();
        pauses.check(now);
        return now;
    }
}
