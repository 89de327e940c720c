package carousel.service.satellite.internal.move;

import carousel.api.internal.NodeNames;
import carousel.api.satellite.SatelliteOverview.Rebalancing;
import carousel.api.satellite.SatelliteOverview.Rebalancing.State;
import carousel.service.satellite.internal.config.RebalanceSettings;
import carousel.service.satellite.internal.roster.Notice;
import carousel.service.satellite.internal.roster.Roster;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Tracks which parents take part in rebalancing, and creates this parent's {@link Notice.Report}. A parent that has
 * restarted does not know that it is flapping, so the others count its departures and report them.
 */
public final class ParentReports {
    private final int nodeId;
    private final Roster roster;
    private final Map<Integer, Notice.Report> reports = new TreeMap<>();
    private final Set<Integer> pinnedHere = new TreeSet<>();
    /** The parents that have left since the last poll. */
    private final Set<Integer> departed = new TreeSet<>();

    private final Backoffs departures = new Backoffs();

    private int ownDepartures;
    private long availableSeconds;
    private boolean isQuorate;

    public ParentReports(int nodeId, Roster roster) {
        this.nodeId = nodeId;
        this.roster = roster;
    }

    /** Stores a report, and returns whether the parent has started or stopped taking part. */
    public boolean received(int parent, Notice.Report report) {
        return report.changesParticipation(reports.put(parent, report));
    }

    public void parentsLeft(Collection<Integer> parents) {
        parents.forEach(reports::remove);
        departed.addAll(parents);
    }

    /** Pins a satellite to a parent, or removes its pin if {@code parent} is 0. */
    public void pin(int satellite, int parent) {
        if (parent == nodeId) {
            pinnedHere.add(satellite);
        } else {
            pinnedHere.remove(satellite);
        }
    }

    public void unpinAll() {
        pinnedHere.clear();
    }

    /** Advances the time by one second, and returns this parent's current report. */
    public Notice.Report poll(RebalanceSettings settings, boolean hasQuorum) {
        isQuorate = hasQuorum;
        departures.poll(settings);
        if (hasQuorum) { // without quorum, it is probably this node that was cut off
            departed.forEach(departures::record);
        }
        departed.clear();
        int reported = reports.values().stream()
                .mapToInt(report -> report.departures().getOrDefault(nodeId, 0))
                .reduce(0, Math::max);
        boolean isAvailable = hasQuorum && !roster.isDraining(nodeId) && reported <= ownDepartures;
        availableSeconds = isAvailable ? availableSeconds + 1 : 0;
        ownDepartures = reported;
        pinnedHere.retainAll(roster.satellites().keySet());
        return new Notice.Report(
                settings.isEnabled(),
                availableSeconds >= settings.backoffSeconds(ownDepartures),
                departures.counts(),
                new TreeSet<>(pinnedHere),
                true);
    }

    /** Returns the parents that may take satellites. */
    public Set<Integer> receivers() {
        Set<Integer> receivers = new TreeSet<>();
        reports.forEach((parent, report) -> {
            if (report.isReady() && !roster.isDraining(parent)) {
                receivers.add(parent);
            }
        });
        return receivers;
    }

    /** Returns the parent of each pinned satellite. If both sides of a partition pinned it, the lower id wins. */
    public Map<Integer, Integer> pins() {
        Map<Integer, Integer> pins = new HashMap<>();
        reports.forEach((parent, report) -> report.pinned().forEach(satellite -> pins.putIfAbsent(satellite, parent)));
        return pins;
    }

    /** Returns the parents that run release 0.8.0. */
    public List<Integer> withLossyMoves() {
        return reports.entrySet().stream()
                .filter(report -> !report.getValue().isLossless())
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns the state of rebalancing, with the given number of moves. */
    public Rebalancing status(long moves, NodeNames names) {
        for (Map.Entry<Integer, Notice.Report> report : reports.entrySet()) {
            if (!report.getValue().isLossless()) {
                String reason = names.name(report.getKey()) + " runs release 0.8.0, whose moves lose messages";
                return new Rebalancing(State.PAUSED, reason, moves);
            }
            if (!report.getValue().isEnabled()) {
                return new Rebalancing(State.OFF, "it is turned off on " + names.name(report.getKey()), moves);
            }
        }
        if (!isQuorate || !roster.isComplete()) {
            String reason = isQuorate ? "the parents are exchanging their state" : "this node is not quorate";
            return new Rebalancing(State.PAUSED, reason, moves);
        }
        Rebalancing status = new Rebalancing(State.ON, "", moves);
        for (int parent : roster.parents()) {
            Notice.Report report = reports.get(parent);
            if (report == null) {
                return new Rebalancing(State.PAUSED, names.name(parent) + " is starting", moves);
            }
            if (!report.isReady() && !roster.isDraining(parent)) {
                status = new Rebalancing(
                        State.WAITING, names.name(parent) + " has not been available for long enough", moves);
            }
        }
        return status;
    }
}
