package carousel.itest.simulator.command;

import carousel.api.internal.totem.ConfigurationChange;
import carousel.api.quorum.QuorumState;
import carousel.api.totem.TotemSettings;
import carousel.itest.simulator.RunObserver;
import carousel.itest.simulator.SimulatedNode;
import carousel.itest.simulator.Simulation;
import carousel.itest.simulator.plan.Experiment;
import carousel.itest.simulator.plan.Plan;
import carousel.totem.internal.TotemComponent;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Gives nodes with tolerant times and nodes with Corosync's timing the same file, and applies pauses and outages of
 * lengths around Corosync's limits. The tolerant nodes must lose no member and no quorum that the others keep.
 */
final class ToleranceTable {
    private static final String ROW = "| %-14s | %-17s | %-9s | %s |%n";
    private static final long MARGIN_MILLIS = 300;

    /** A lease lasts for the eviction time less its age, so a longer pause of a majority can end it. */
    private static final long RENEWAL_MILLIS = 750;

    /** The links have their final timeouts after this time, plus two token timeouts. */
    private static final long CALM_MILLIS = 13_000;

    private enum Disturbance {
        PAUSE_ONE,
        PAUSE_MINORITY,
        PAUSE_MAJORITY,
        PAUSE_ALL,
        CUT_ONE,
        SWITCH;

        int victims(int nodeCount) {
            return switch (this) {
                case PAUSE_ONE, CUT_ONE -> 1;
                case PAUSE_MINORITY -> (nodeCount - 1) / 2;
                case PAUSE_MAJORITY -> nodeCount / 2 + 1;
                case PAUSE_ALL, SWITCH -> nodeCount;
            };
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** Records what clients were notified of after the cluster had formed. */
    private static final class Losses implements RunObserver {
        final Set<Integer> withoutQuorum = new TreeSet<>();
        final Simulation simulation;
        final long fromMillis;
        boolean hasLostMember;

        Losses(Simulation simulation, long fromMillis) {
            this.simulation = simulation;
            this.fromMillis = fromMillis;
        }

        @Override
        public void installed(SimulatedNode node, ConfigurationChange ring) {
            hasLostMember |= simulation.nowMillis() >= fromMillis
                    && ring.members().size() - ring.joined().size()
                            < simulation.nodes().size();
        }

        @Override
        public void quorumNotified(SimulatedNode node, QuorumState state) {
            if (simulation.nowMillis() >= fromMillis && !state.quorate()) {
                withoutQuorum.add(node.id());
            }
        }

        @Override
        public void delivered(SimulatedNode node, int senderNodeId) {}

        boolean isEmpty() {
            return !hasLostMember && withoutQuorum.isEmpty();
        }
    }

    private final Function<List<String>, Plan> reader;
    private final int nodeCount;
    private final List<Long> seeds;
    private final TotemSettings settings;

    ToleranceTable(Function<List<String>, Plan> reader, int nodeCount, List<Long> seeds) {
        this.reader = reader;
        this.nodeCount = nodeCount;
        this.seeds = seeds;
        settings =
                reader.apply(List.of("nodes " + nodeCount, "links 1")).nodes().get(0);
    }

    /** Returns falling lengths around the eviction, less the pings that a link needs to return, and the token timeout. */
    private List<Long> lengthsMillis() {
        long token = settings.tokenMillis();
        long eviction = token + settings.consensusMillis();
        return List.of(
                2 * eviction,
                eviction + MARGIN_MILLIS,
                eviction - RENEWAL_MILLIS,
                eviction - Math.max(token / 4 - MARGIN_MILLIS, RENEWAL_MILLIS + 100),
                eviction - token / 4 - MARGIN_MILLIS,
                eviction - token / 2,
                eviction - token * 3 / 4,
                token + MARGIN_MILLIS);
    }

    /** Prints the longest length without a loss for each disturbance. Returns whether the requirement was met. */
    boolean print(PrintWriter out, PrintWriter err) {
        out.printf(ROW, "Disturbance", "Corosync's timing", "Tolerant", "Result");
        out.println("|---|---|---|---|");
        boolean passed = true;
        for (Disturbance disturbance : Disturbance.values()) {
            if (disturbance != Disturbance.PAUSE_MINORITY || disturbance.victims(nodeCount) > 1) {
                passed &= printRow(disturbance, out, err);
            }
        }
        return passed;
    }

    private boolean printRow(Disturbance disturbance, PrintWriter out, PrintWriter err) {
        long corosyncMillis = 0;
        long tolerantMillis = 0;
        String problem = "";
        for (long millis : lengthsMillis()) {
            for (long seed : seeds) {
                List<String> scenario = scenario(disturbance, millis, seed);
                try {
                    Losses tolerant = run(scenario, "set failure_detection tolerant", seed);
                    tolerantMillis = Math.max(tolerantMillis, tolerant.isEmpty() ? millis : 0);
                    if (tolerant.isEmpty() && corosyncMillis > 0) {
                        continue; // Corosync's timing can do no better, and its limit is known.
                    }
                    Losses corosync = run(scenario, "daemons " + names(nodeCount, " "), seed);
                    corosyncMillis = Math.max(corosyncMillis, corosync.isEmpty() ? millis : 0);
                    if (isWorse(tolerant, corosync, disturbance)) {
                        problem += " WORSE at " + millis + " ms, seed " + seed;
                        err.println("with --seed " + seed + ": " + String.join("; ", scenario));
                    }
                } catch (AssertionError violation) {
                    problem += " VIOLATION at " + millis + " ms, seed " + seed;
                    err.println(violation.getMessage());
                    err.println("with --seed " + seed + ": " + String.join("; ", scenario));
                }
            }
        }
        out.printf(
                ROW,
                disturbance,
                corosyncMillis + " ms",
                tolerantMillis + " ms",
                problem.isEmpty() ? "ok" : problem.strip());
        out.flush();
        err.flush();
        return problem.isEmpty();
    }

    /** An evicted daemon may rejoin without ever reporting a loss of quorum, whereas a node must report it (V-3). */
    private boolean isWorse(Losses tolerant, Losses corosync, Disturbance disturbance) {
        if (!corosync.hasLostMember) {
            return !tolerant.isEmpty();
        }
        return tolerant.withoutQuorum.stream()
                .anyMatch(id -> id > disturbance.victims(nodeCount) && !corosync.withoutQuorum.contains(id));
    }

    /** The victims are the first nodes. The seed chooses the traffic, and the phase of the token and of the pings. */
    private List<String> scenario(Disturbance disturbance, long millis, long seed) {
        long fromMillis =
                calmMillis() + new Random(seed * 0x9E3779B97F4A7C15L + millis).nextLong(settings.tokenMillis());
        String from = "at " + fromMillis / 1e3 + " ";
        List<String> lines = new ArrayList<>(List.of(
                "nodes " + nodeCount,
                "links 1",
                seed % 2 == 0 ? "traffic none" : "traffic " + 3.0 / nodeCount + "/s",
                "delay uniform 1..2 ms",
                "seconds " + (fromMillis + millis) / 1e3,
                "at 0 start all"));
        int victims = disturbance.victims(nodeCount);
        if (disturbance == Disturbance.CUT_ONE || disturbance == Disturbance.SWITCH) {
            lines.add(from + "partition " + names(victims, " | ")); // The end of the scenario repairs the network.
        } else {
            IntStream.rangeClosed(1, victims).forEach(id -> lines.add(from + "pause " + id + " " + millis + " ms"));
        }
        return lines;
    }

    private long calmMillis() {
        return CALM_MILLIS + 2 * settings.tokenMillis();
    }

    private static String names(int count, String separator) {
        return IntStream.rangeClosed(1, count).mapToObj(String::valueOf).collect(Collectors.joining(separator));
    }

    private Losses run(List<String> scenario, String software, long seed) {
        List<String> lines = new ArrayList<>(scenario);
        lines.add(software);
        Experiment experiment = new Experiment(reader.apply(lines), seed, new TotemComponent());
        Losses losses = new Losses(experiment.simulation(), calmMillis());
        experiment.simulation().addRunObserver(losses);
        experiment.run();
        return losses;
    }
}
