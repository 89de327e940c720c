package carousel.knet.internal.link;

import carousel.api.internal.knet.HeartbeatUser;
import carousel.api.internal.knet.KnetListener;
import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.api.transport.TransportLink;
import carousel.knet.internal.compression.Compression;
import carousel.knet.internal.connectivity.ConnectivityMonitor;

/**
 * Periodically pings the links, marks unresponsive links as down (knet-wire 4.1, 4.2) and triggers path MTU discovery.
 */
public final class HeartbeatTimer {
    /** The heartbeat period, as in libknet. Ping intervals are rounded up to a multiple of it. */
    private static final long TICK_NANOS = HeartbeatUser.HEARTBEAT_NANOS;

    private static final int TICKS_PER_ADJUSTMENT = 5;

    private final EventLoop loop;
    private final HostTable hosts;
    private final LinkStates linkStates;
    private final ControlSender control;
    private final Compression compression;
    private final ConnectivityMonitor monitor;
    private final KnetListener listener;
    private final LoopTimer timer;
    private int ticksToAdjustment = TICKS_PER_ADJUSTMENT;

    public HeartbeatTimer(
            EventLoop loop,
            HostTable hosts,
            LinkStates linkStates,
            ControlSender control,
            Compression compression,
            ConnectivityMonitor monitor,
            KnetListener listener) {
        this.listener = listener;
        this.monitor = monitor;
        this.loop = loop;
        this.hosts = hosts;
        this.linkStates = linkStates;
        this.control = control;
        this.compression = compression;
        this.timer = loop.newTimer(this::tick);
    }

    public void start() {
        timer.start(TICK_NANOS);
    }

    public void stop() {
        timer.cancel();
    }

    /** Sends a link's first ping immediately instead of at the next tick. */
    public void sendFirstPing(Link link) {
        long now = loop.nanoTime();
        if (link.isEnabled() && link.heartbeat.isPingDue(now)) {
            link.heartbeat.pingSent(now);
            control.ping(link, true);
        }
    }

    private void tick() {
        // Restart the timer first, so that an exception in a callback does not stop the heartbeat.
        timer.start(TICK_NANOS);
        boolean adjust = --ticksToAdjustment == 0;
        if (adjust) {
            ticksToAdjustment = TICKS_PER_ADJUSTMENT;
        }
        monitor.beforeHeartbeat();
        long now = loop.nanoTime();
        for (PeerHost host : hosts.all()) {
            host.countHeartbeat();
            boolean canPing = false;
            for (Link link : host.links()) {
                canPing |= check(link, now, adjust);
            }
            if (!canPing && !host.isReachable()) {
                host.silence.pingSent(now); // count the peer as silent although no ping can be sent
            }
        }
        monitor.heartbeat();
        listener.afterHeartbeat();
    }

    /**
     * Returns whether a link stays up although its ping timeout has expired. It does if only a few pings went
     * unanswered, or if data still arrives on it (knet-connectivity 3).
     */
    private boolean deservesMoreTime(Link link, boolean hasData, long now) {
        if (!monitor.isEnabled() || !link.isConnected()) {
            return false;
        }
        return link.pings.unansweredCount() < PingHistory.PINGS_TO_FAIL
                || (hasData && !link.heartbeat.isSilentForTwoTimeouts(now));
    }

    /** Runs the periodic checks of a link, and returns whether it can send pings. */
    private boolean check(Link link, long now, boolean adjust) {
        TransportLink transportLink = link.transportLink();
        if (transportLink == null || !link.isSwitchedOn()) {
            return false;
        }
        if (compression.isDecompressorMissing()) {
            compression.reportMissingDecompressor();
            linkStates.down(link);
            return false;
        }
        if (!transportLink.isConnected() || link.reportedUnreachable) {
            linkStates.down(link);
            return false;
        }
        if (link.heartbeat.isPingDue(now)) {
            link.heartbeat.pingSent(now);
            control.ping(link, true);
        }
        boolean hasData = link.counters.data.pollReceived();
        if (link.heartbeat.isSilent(now) && !deservesMoreTime(link, hasData, now)) {
            linkStates.down(link);
            transportLink.reconnect();
        }
        if (adjust) {
            link.heartbeat.adjustTimeout();
        }
        link.pathMtu.tick(link, now);
        return true;
    }
}
