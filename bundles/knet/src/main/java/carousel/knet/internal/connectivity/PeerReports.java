package carousel.knet.internal.connectivity;

import carousel.api.knet.NodeReport;
import carousel.api.knet.PathState;
import carousel.api.knet.PeerKind;
import carousel.api.knet.PeerReport;
import carousel.api.knet.Route;
import carousel.knet.internal.link.HostTable;
import carousel.knet.internal.link.PeerHost;
import carousel.knet.internal.wire.Report;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The latest connectivity report from each peer. Entries about unconfigured nodes are dropped to bound the memory. */
final class PeerReports {
    private static final ByteBuffer NO_NOTE = ByteBuffer.allocate(0).asReadOnlyBuffer();

    /** An entry expires when this many complete reports should have repeated it: its node has been removed. */
    private static final int PERIODS_TO_EXPIRE = 6;

    /** Each of two clocks may be 10 % off, which must not look like a delay. */
    private static final int PERCENT_WITHOUT_DRIFT = 81;

    /** @param reportingNanos the row's {@link Row#reportingNanos} when the entry arrived */
    private record Received(Report.Entry entry, long arrivalNanos, long reportingNanos) {}

    private static final class Row {
        final Map<Integer, Received> entries = new TreeMap<>();
        Report.Sender sender;
        long arrivalNanos;

        /** How much longer the last report was in the network than the one before it. */
        long delayNanos;

        /** How long the peer's reports have been arriving. An interruption adds at most one report period. */
        long reportingNanos;

        /** The value of {@link #reportingNanos} when expired entries were last removed. */
        long sweptNanos;

        Row(Report.Sender sender, long now) {
            this.sender = sender;
            arrivalNanos = now;
        }
    }

    private final int nodeId;
    private final HostTable hosts;
    private final Map<Integer, Row> rows = new TreeMap<>();

    PeerReports(int nodeId, HostTable hosts) {
        this.nodeId = nodeId;
        this.hosts = hosts;
    }

    /**
     * Stores a report, unless a newer one from the same peer has already arrived.
     *
     * @param backlogNanos how long the report may have waited for this node
     * @return whether the peer has restarted since its previous report
     */
    boolean store(PeerHost observer, Report.Sender sender, List<Report.Entry> entries, long now, long backlogNanos) {
        Row row = rows.get(observer.id);
        if (row != null && PeerHost.isOvertaken(sender.timeNanos(), row.sender.timeNanos())) {
            return false;
        }
        boolean hasRestarted = row != null && row.sender.startNanos() != sender.startNanos();
        if (row == null || hasRestarted) {
            row = new Row(sender, now);
            rows.put(observer.id, row);
        }
        long periodNanos = Reporter.periodNanos(hosts);
        row.reportingNanos += Math.min(now - row.arrivalNanos, periodNanos);
        long sentLaterNanos = sender.timeNanos() - row.sender.timeNanos();
        long arrivedLaterNanos = (now - row.arrivalNanos - backlogNanos) / 100 * PERCENT_WITHOUT_DRIFT;
        row.delayNanos =
                sentLaterNanos < 0 || arrivedLaterNanos < sentLaterNanos ? 0 : arrivedLaterNanos - sentLaterNanos;
        row.sender = sender;
        row.arrivalNanos = now;
        for (Report.Entry entry : entries) {
            int subject = entry.peer().nodeId();
            if (subject != observer.id && (subject == nodeId || hosts.get(subject) != null)) {
                row.entries.put(subject, new Received(entry, now, row.reportingNanos));
            }
        }
        if (row.reportingNanos - row.sweptNanos >= periodNanos) {
            row.sweptNanos = row.reportingNanos;
            long oldestNanos = row.reportingNanos - PERIODS_TO_EXPIRE * periodNanos;
            row.entries.values().removeIf(received -> received.reportingNanos() < oldestNanos);
        }
        return hasRestarted;
    }

    void forget(int observerId) {
        rows.remove(observerId);
    }

    /** Forgets the reports from a host, and the entries about it in other peers' reports. */
    void remove(int hostId) {
        forget(hostId);
        rows.values().forEach(row -> row.entries.remove(hostId));
    }

    void clear() {
        rows.clear();
    }

    boolean canRelay(int observerId, int hostId) {
        Received received = find(observerId, hostId);
        return received != null && received.entry().canRelay();
    }

    /** Returns whether a peer reports a capable host as responding on a link with less than this loss. */
    boolean hasLink(int observerId, int hostId, int lossLimitPercent) {
        Received received = find(observerId, hostId);
        if (received == null) {
            return false;
        }
        PeerReport peer = received.entry().peer();
        return peer.kind() == PeerKind.CAROUSEL
                && peer.route() == Route.DIRECT
                && peer.links().stream()
                        .anyMatch(path -> path.state() == PathState.UP && path.lossPercent() < lossLimitPercent);
    }

    long ageNanos(int observerId, int hostId, long now) {
        Received received = find(observerId, hostId);
        return received == null ? Long.MAX_VALUE : now - received.arrivalNanos();
    }

    long unansweredNanos(int observerId, int hostId) {
        Received received = find(observerId, hostId);
        return received == null
                ? 0
                : TimeUnit.MILLISECONDS.toNanos(received.entry().peer().unansweredMillis());
    }

    ByteBuffer note(int observerId) {
        Row row = rows.get(observerId);
        return (row == null ? NO_NOTE : row.sender.note()).duplicate();
    }

    long noteDelayNanos(int observerId) {
        Row row = rows.get(observerId);
        return row == null ? 0 : row.delayNanos;
    }

    long noteAgeNanos(int observerId, long now) {
        Row row = rows.get(observerId);
        return row == null ? Long.MAX_VALUE : now - row.arrivalNanos;
    }

    /** Returns the reports in id order. */
    List<NodeReport> snapshot(long now) {
        List<NodeReport> snapshot = new ArrayList<>();
        rows.forEach((id, row) -> snapshot.add(toNodeReport(
                id,
                TimeUnit.NANOSECONDS.toMillis(now - row.arrivalNanos),
                row.sender,
                row.entries.values().stream().map(Received::entry).toList())));
        return snapshot;
    }

    static NodeReport toNodeReport(int id, long ageMillis, Report.Sender sender, List<Report.Entry> entries) {
        return new NodeReport(
                id,
                ageMillis,
                sender.configVersion(),
                sender.configDigest(),
                sender.pauseCount(),
                sender.lastPauseMillis(),
                sender.pauseCount() == 0 ? 0 : sender.lastPauseAgeMillis() + ageMillis,
                entries.stream().map(Report.Entry::peer).toList());
    }

    private @Nullable Received find(int observerId, int hostId) {
        Row row = rows.get(observerId);
        return row == null ? null : row.entries.get(hostId);
    }
}
