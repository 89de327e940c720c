package carousel.knet.internal.connectivity;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import carousel.api.internal.knet.ConnectivitySettings;
import carousel.api.internal.knet.Knet;
import carousel.api.knet.NodeReport;
import carousel.api.knet.PathReport;
import carousel.api.knet.PathState;
import carousel.api.knet.PeerReport;
import carousel.knet.internal.link.ControlSender;
import carousel.knet.internal.link.HostTable;
import carousel.knet.internal.link.Link;
import carousel.knet.internal.link.PeerHost;
import carousel.knet.internal.link.PingHistory;
import carousel.knet.internal.wire.Report;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;

/**
 * Sends this node's link measurements to its peers. Changes are reported immediately, and a complete report is sent
 * periodically (knet-connectivity 8).
 */
final class Reporter {
    /**
     * The minimum time between connectivity reports. It is just under two timer ticks of 100 ms, so that jitter does
     * not delay a report until the third tick.
     */
    private static final long MIN_INTERVAL_NANOS = 190_000_000L;

    /** Each change is sent this many times, because reports are not acknowledged. */
    private static final int REPETITIONS = 3;

    /** The bits that each link has in a fingerprint. */
    private static final int LINK_BITS = 5;

    private static final long MIN_PERIOD_NANOS = 5_000_000_000L;

    /**
     * The interval between periodic reports to a peer grows by this much per node in the cluster, so that an idle node
     * sends at most two reports per second in total.
     */
    private static final long PERIOD_PER_HOST_NANOS = 500_000_000L;

    /** Tracks what remains to be sent for one peer: reports about it, and complete reports to it. */
    private static final class Progress {
        long fingerprint;

        /** How many more reports must include this node's measurements of this peer. */
        int entryRepetitions;

        /** The number of complete reports still to be sent to this peer before the next periodic one. */
        int fullRepetitions;

        long lastFullNanos;
        long lastEntryNanos;
        boolean wasListening;
        boolean wasWatched;

        /** Whether the peer's silence was long enough for an eviction when it was last checked. */
        boolean wasEvictable;
    }

    private final int nodeId;
    private final long startNanos;
    private final HostTable hosts;
    private final ControlSender control;
    private final PauseDetector pauses;
    private final IdentityHashMap<PeerHost, Progress> progressByHost = new IdentityHashMap<>();
    private final ByteBuffer packet = ByteBuffer.allocate(Report.MAX_BYTES);
    private ConnectivitySettings settings = ConnectivitySettings.OFF;
    private ByteBuffer note = ByteBuffer.allocate(0);
    private int reportedPauses;
    private int senderRepetitions;
    private long lastSentNanos;

    /** Whether the next report must not wait for {@link #MIN_INTERVAL_NANOS}. */
    private boolean isUrgent;

    Reporter(int nodeId, long startNanos, HostTable hosts, ControlSender control, PauseDetector pauses) {
        this.nodeId = nodeId;
        this.startNanos = startNanos;
        this.hosts = hosts;
        this.control = control;
        this.pauses = pauses;
        lastSentNanos = startNanos - MIN_INTERVAL_NANOS;
    }

    void configure(ConnectivitySettings changed) {
        if (!changed.enabled()) {
            progressByHost.clear();
        }
        settings = changed;
        senderRepetitions = REPETITIONS;
    }

    /** Sets the opaque bytes that every report carries, and returns whether they have changed. */
    boolean publish(ByteBuffer newNote) {
        if (note.equals(newNote)) {
            return false;
        }
        note = ByteBuffer.allocate(newNote.remaining()).put(newNote.duplicate()).flip();
        senderRepetitions = REPETITIONS;
        return true;
    }

    /** Sends reports without entries to all capable peers. */
    void repeatNote(int copies, long now) {
        List<PeerHost> targets =
                Arrays.stream(hosts.all()).filter(PeerHost::isCapable).toList();
        for (int i = 0; i < copies; i++) {
            send(targets, List.of(), now);
        }
    }

    /** Forgets which reports were sent to a host, because the host has restarted or was removed. */
    void forget(PeerHost host) {
        progressByHost.remove(host);
    }

    /**
     * Schedules a report about a host if its measurements have changed, and a complete report to that host if one is
     * due.
     *
     * @param isWatched whether the host is silent. The start and the end of a silence are changes too
     */
    void observe(PeerHost host, long now, boolean isWatched) {
        Progress progress = progressOf(host);
        long fingerprint = fingerprint(host, now);
        if (isWatched != progress.wasWatched || fingerprint != progress.fingerprint) {
            progress.fingerprint = fingerprint;
            progress.wasWatched = isWatched;
            progress.entryRepetitions = REPETITIONS;
        }
        boolean isListening = host.isCapable() && host.isReachable() && host.isResponding(now);
        if (isListening && !progress.wasListening) {
            progress.fullRepetitions = REPETITIONS;
        } else if (host.isCapable()
                && progress.fullRepetitions == 0
                && now - progress.lastFullNanos >= periodNanos(hosts)) {
            progress.fullRepetitions = 1;
        }
        progress.wasListening = isListening;
    }

    /** Returns the interval between complete reports to a peer. */
    static long periodNanos(HostTable hosts) {
        return Math.max(MIN_PERIOD_NANOS, PERIOD_PER_HOST_NANOS * (hosts.all().length + 1));
    }

    /**
     * Schedules a report about a silent host once per round. Rounds are counted from a fixed origin, so that all silent
     * hosts share one report. When the silence is long enough for an eviction, reports it immediately and then
     * continuously, because the ring waits for the last member's report.
     *
     * @param evictionNanos the shortest silence for which the ring evicts a member
     * @return the time until the immediate report is due, or {@link Long#MAX_VALUE} if that time has passed
     */
    long repeatSilence(PeerHost host, long now, long roundNanos, long evictionNanos) {
        Progress progress = progressOf(host);
        long tokenNanos = MILLISECONDS.toNanos(settings.tokenMillis());
        long silenceNanos = host.silence.runningNanos(now);
        long limitNanos = evictionNanos + MILLISECONDS.toNanos(1); // a report rounds down to milliseconds
        boolean isEvictable = silenceNanos >= limitNanos;
        isUrgent |= isEvictable && !progress.wasEvictable;
        if ((isEvictable && (!progress.wasEvictable || silenceNanos < limitNanos + tokenNanos / 3))
                || Math.floorDiv(now, roundNanos) != Math.floorDiv(progress.lastEntryNanos, roundNanos)) {
            progress.entryRepetitions = Math.max(1, progress.entryRepetitions);
        }
        progress.wasEvictable = isEvictable;
        return isEvictable ? Long.MAX_VALUE : limitNanos - silenceNanos;
    }

    /** Sends the reports that are due. Returns whether more are pending. */
    boolean tick(long now) {
        if (reportedPauses != pauses.count()) {
            reportedPauses = pauses.count();
            senderRepetitions = REPETITIONS;
        }
        if (isPending() && (isUrgent || now - lastSentNanos >= MIN_INTERVAL_NANOS)) {
            isUrgent = false;
            lastSentNanos = now;
            sendPending(now);
        }
        return isPending();
    }

    private boolean isPending() {
        for (PeerHost host : hosts.all()) {
            Progress progress = progressOf(host);
            if (progress.entryRepetitions > 0 || progress.fullRepetitions > 0) {
                return true;
            }
        }
        return senderRepetitions > 0;
    }

    private void sendPending(long now) {
        List<Report.Entry> changed = new ArrayList<>();
        List<PeerHost> needAll = new ArrayList<>();
        List<PeerHost> needChanges = new ArrayList<>();
        for (PeerHost host : hosts.all()) {
            Progress progress = progressOf(host);
            if (progress.entryRepetitions > 0) {
                progress.entryRepetitions--;
                progress.lastEntryNanos = now;
                changed.add(entry(host, now));
            }
            if (host.isCapable()) {
                (progress.fullRepetitions > 0 ? needAll : needChanges).add(host);
            }
            if (progress.fullRepetitions > 0) {
                progress.fullRepetitions--;
                progress.lastFullNanos = now;
            }
        }
        if (!needAll.isEmpty()) {
            send(needAll, allEntries(now), now);
        }
        if (senderRepetitions > 0 || !changed.isEmpty()) {
            send(needChanges, changed, now);
        }
        senderRepetitions = Math.max(0, senderRepetitions - 1);
    }

    private void send(List<PeerHost> targets, List<Report.Entry> entries, long now) {
        Report.Sender sender = sender(now);
        int next = 0;
        do {
            Report.begin(packet, nodeId, sender);
            while (next < entries.size() && Report.append(packet, entries.get(next))) {
                next++;
            }
            packet.flip();
            for (PeerHost target : targets) {
                control.report(target, packet);
            }
        } while (next < entries.size() && !targets.isEmpty());
    }

    /** Returns this node's current measurements of its peers, which form its row of the connectivity matrix. */
    NodeReport snapshot(long now) {
        return PeerReports.toNodeReport(nodeId, 0, sender(now), allEntries(now));
    }

    private List<Report.Entry> allEntries(long now) {
        List<Report.Entry> entries = new ArrayList<>();
        for (PeerHost host : hosts.all()) {
            entries.add(entry(host, now));
        }
        return entries;
    }

    private Report.Sender sender(long now) {
        return new Report.Sender(
                now,
                startNanos,
                settings.configVersion(),
                settings.configDigest(),
                pauses.count(),
                NANOSECONDS.toMillis(pauses.lastPauseNanos()),
                NANOSECONDS.toMillis(pauses.sinceLastNanos(now)),
                note);
    }

    private Report.Entry entry(PeerHost host, long now) {
        List<PathReport> links = new ArrayList<>();
        for (Link link : host.links()) {
            links.add(new PathReport(
                    link.number,
                    link.state(now),
                    link.pings.lossPercent(),
                    NANOSECONDS.toMicros(link.pings.roundTripNanos()),
                    link.mtu.dataMtuBytes(),
                    link.dropsLargePackets()));
        }
        PeerReport peer = new PeerReport(
                host.id,
                host.kind(),
                host.route(),
                host.relayId(),
                NANOSECONDS.toMillis(host.silence.runningNanos(now)),
                host.hasKeyMismatch(now),
                links);
        return new Report.Entry(peer, canRelayTo(host, now));
    }

    private boolean canRelayTo(PeerHost host, long now) {
        Link link = host.active(0);
        return settings.supportsFailover() && host.isCapable() && link != null && link.canTakeOver(now);
    }

    /**
     * Packs into a long the measurements of a host whose change triggers an immediate report. Each timer tick can then
     * detect a change without allocating.
     */
    @SuppressWarnings("EnumOrdinal") // the ordinals are neither stored nor sent
    private long fingerprint(PeerHost host, long now) {
        long bits = (long) host.relayId() << 6
                | host.kind().ordinal() << 4
                | host.route().ordinal() << 2;
        bits |= (host.hasKeyMismatch(now) ? 2 : 0) | (canRelayTo(host, now) ? 1 : 0);
        bits <<= LINK_BITS * Knet.MAX_LINKS;
        for (Link link : host.links()) {
            PathState state = link.state(now);
            boolean isLossy = state == PathState.UP && link.pings.lossPercent() >= PingHistory.HIGH_LOSS_PERCENT;
            long linkBits = 16 | state.ordinal() << 2 | (isLossy ? 2 : 0) | (link.dropsLargePackets() ? 1 : 0);
            bits |= linkBits << (LINK_BITS * link.number);
        }
        return bits;
    }

    private Progress progressOf(PeerHost host) {
        Progress progress = progressByHost.get(host);
        if (progress == null) {
            progress = new Progress();
            progress.lastFullNanos = startNanos;
            progressByHost.put(host, progress);
        }
        return progress;
    }
}
