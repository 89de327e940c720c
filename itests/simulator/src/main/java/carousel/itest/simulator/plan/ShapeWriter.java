package carousel.itest.simulator.plan;

import carousel.itest.simulator.DetectionSetting;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Writes scenarios for the link layer from {@link FaultShape}s. The scenario text can be saved, edited and run. */
public final class ShapeWriter {
    /** The node that measures in the standard scenarios. It is never a victim there. */
    private static final int PROBE_NODE = 2;

    /** The cluster is calm by then, so that all properties apply. */
    private static final long FIRST_FAULT_MILLIS = 20_000;

    /** In a standard scenario, a second fault follows the first after this time. */
    static final long SECOND_FAULT_MILLIS = 1000;

    private static final long STANDARD_TOKEN_MILLIS = 3000;
    private static final long DEFAULT_COEFFICIENT_MILLIS = 650;

    /** An overloaded node runs at least this long, so that the checker sees the gap between two pauses. */
    private static final long MIN_RUN_MILLIS = 25;

    /** The pauses of an overloaded node are at least this much shorter than the token timeout, so that W-1 applies. */
    private static final long MARGIN_MILLIS = 350;

    /** The lease is safe while each clock is within this many hundredths of a percent of real time. */
    private static final int MAX_DRIFT = 1000;

    private static final int MAX_VOTES = 3;

    private final List<String> lines = new ArrayList<>();
    private final Random random;
    private final int nodeCount;

    /** Whether victims and intensities are random instead of the standard ones. */
    private final boolean varies;

    /** The unit of the lengths of random faults. */
    private long tokenMillis = STANDARD_TOKEN_MILLIS;

    private ShapeWriter(long seed, int nodeCount, boolean varies) {
        random = new Random(seed * 0x9E3779B97F4A7C15L);
        int[] sizes = {3, 3, 4, 5, 5, 5, 6, 7, 9};
        this.nodeCount = nodeCount > 0 ? nodeCount : sizes[random.nextInt(sizes.length)];
        this.varies = varies;
    }

    /** Writes the standard scenario of one fault: default timeouts, a probe on node 2, and the last node as the victim. */
    public static List<String> standard(
            FaultShape shape, long seed, int nodeCount, Collection<Integer> daemons, long faultMillis) {
        ShapeWriter writer = new ShapeWriter(seed, nodeCount, false);
        long fromMillis = FIRST_FAULT_MILLIS + writer.random.nextInt(10_000);
        writer.cluster(shape.needsTwoLinks() ? 2 : 1, daemons, fromMillis + faultMillis);
        writer.lines.add("traffic none");
        writer.lines.add("probe " + PROBE_NODE + (shape.needsLargeMessages() ? " 4000" : " 64"));
        writer.fault(shape, fromMillis, fromMillis + faultMillis);
        return writer.lines;
    }

    /**
     * Writes a scenario with a random cluster and random faults, some of which overlap.
     *
     * @param nodeCount the size of the cluster, at least 3, or 0 for a random size
     * @param daemons the nodes that behave like daemons; if it is empty, one scenario in three has random daemons,
     *     older nodes or both
     */
    public static List<String> random(long seed, int nodeCount, Collection<Integer> daemons, long durationMillis) {
        ShapeWriter writer = new ShapeWriter(seed, nodeCount, true);
        writer.randomScenario(daemons, durationMillis);
        return writer.lines;
    }

    private void randomScenario(Collection<Integer> givenDaemons, long durationMillis) {
        int links = random.nextInt(4) == 0 ? 2 : 1;
        cluster(links, givenDaemons, durationMillis);
        if (givenDaemons.isEmpty() && random.nextInt(3) == 0) {
            otherSoftware();
        }
        if (random.nextInt(4) == 0) {
            weightedVotes();
        }
        if (random.nextBoolean()) {
            allNodes().forEach(node -> drift(0, node, randomDrift()));
        }
        tokenMillis = random.nextInt(3) == 0 ? 1000 : STANDARD_TOKEN_MILLIS;
        lines.add("set token " + tokenMillis);
        if (random.nextInt(4) == 0) {
            lines.add("set quarantine_time 60000");
        }
        if (random.nextInt(5) == 0) {
            lines.add(oneOf(
                    "set token_coefficient 0",
                    "set token_coefficient 300",
                    "set consensus " + 2 * tokenMillis,
                    "set consensus " + 6 * tokenMillis / 5));
        }
        lines.add(oneOf("traffic none", "traffic 0.1/s", "traffic 2/s", "traffic 2/s 16..4000"));
        lines.add(oneOf("delay uniform 0.5..1 ms", "delay exponential 0.5..4 ms", "delay normal 2..8 ms"));
        if (random.nextInt(5) == 0) {
            lines.add("faults mixed");
        }
        randomDetection(durationMillis);
        List<FaultShape> shapes = new ArrayList<>(List.of(FaultShape.values()));
        shapes.removeIf(shape -> !shape.fits(nodeCount) || (shape.needsTwoLinks() && links < 2));
        for (long from = FIRST_FAULT_MILLIS + random.nextInt(3000); from < durationMillis; ) {
            FaultShape shape = shapes.get(random.nextInt(shapes.size()));
            long maxMillis = (shape.hasSeveralOutages() ? 20 : 10) * tokenMillis;
            long to = Math.min(durationMillis, from + 500 + random.nextLong(maxMillis));
            fault(shape, from, to);
            if (random.nextInt(3) == 0) {
                fault(shapes.get(random.nextInt(shapes.size())), from + random.nextLong(to - from), to);
            }
            at(to, "mend");
            at(to, "start all");
            from = to + (random.nextInt(3) == 0 ? 1 + random.nextInt(10_000) : 30_000 + random.nextInt(15_000));
        }
        lines.add("set token_parking " + oneOf("yes", "yes", "mixed", "no"));
    }

    /** Gives a third of the scenarios tolerant times, a sixth both kinds, and a sixth the default. */
    private void randomDetection(long durationMillis) {
        int kind = random.nextInt(6);
        if (kind == 3) {
            lines.add("set failure_detection default");
            if (random.nextInt(3) == 0) {
                shuffledNodes().subList(0, random.nextInt(1, nodeCount)).forEach(node -> detection(0, node, true));
            }
        }
        if (kind > 2) {
            return;
        }
        lines.add("set failure_detection tolerant");
        long tolerantMillis = (tokenMillis + DEFAULT_COEFFICIENT_MILLIS * (nodeCount - 2)) * 11 / 5;
        if (kind == 0) {
            shuffledNodes().subList(0, random.nextInt(nodeCount)).forEach(node -> detection(0, node, false));
            // The lease is safe only if at most one node shortens its times during a promise (protocol rule O-14).
            for (long time = FIRST_FAULT_MILLIS; time < durationMillis; time += 2 * tolerantMillis) {
                time += random.nextLong(tolerantMillis);
                changeDetection(time, 1 + random.nextInt(nodeCount), durationMillis);
            }
        } else if (kind == 1) {
            tokenMillis = tolerantMillis * 5 / 6; // The lengths of the faults then lie around the tolerated ones.
        }
    }

    /** Changes a node's times by a reload or by a restart. */
    private void changeDetection(long millis, int node, long durationMillis) {
        if (millis < durationMillis) {
            detection(millis, node, random.nextBoolean());
            if (random.nextBoolean()) {
                at(millis, "restart " + node);
            }
        }
    }

    private void detection(long millis, int node, boolean isTolerant) {
        at(
                millis,
                new HostActions.Detection(node, isTolerant ? DetectionSetting.TOLERANT : DetectionSetting.ADAPTIVE)
                        .toString());
    }

    /** Replaces some nodes, but not all, by daemons, by older nodes or by both. */
    private void otherSoftware() {
        List<Integer> others = shuffledNodes().subList(0, 1 + random.nextInt(nodeCount - 1));
        int daemons = switch (random.nextInt(5)) {
            case 0, 1 -> others.size();
            case 2, 3 -> 0;
            default -> others.size() / 2;
        };
        if (daemons > 0) {
            lines.add("daemons " + ActionText.names(others.subList(0, daemons)));
        }
        if (daemons < others.size()) {
            lines.add("older " + ActionText.names(others.subList(daemons, others.size())));
        }
    }

    private void weightedVotes() {
        int voter = 1 + random.nextInt(nodeCount); // The cluster needs at least one vote.
        StringBuilder line = new StringBuilder("votes");
        for (int node : allNodes()) {
            line.append(' ').append(node).append('=').append(random.nextInt(node == voter ? 1 : 0, MAX_VOTES + 1));
        }
        lines.add(line.toString());
    }

    /** Returns one of the two extremes in two cases out of three. */
    private int randomDrift() {
        return switch (random.nextInt(3)) {
            case 0 -> -MAX_DRIFT;
            case 1 -> MAX_DRIFT;
            default -> random.nextInt(-MAX_DRIFT, MAX_DRIFT + 1);
        };
    }

    private void drift(long millis, int node, int hundredthsOfPercent) {
        at(millis, new PathActions.Drift(node, hundredthsOfPercent / 100.0).toString());
    }

    private void cluster(int links, Collection<Integer> daemons, long durationMillis) {
        lines.add("nodes " + nodeCount);
        lines.add("links " + links);
        if (!daemons.isEmpty()) {
            lines.add("daemons " + ActionText.names(daemons));
        }
        lines.add("seconds " + ActionText.seconds(durationMillis));
        lines.add("at 0 start all");
    }

    private void fault(FaultShape shape, long from, long to) {
        lines.add("# " + shape);
        List<Integer> nodes = varies ? shuffledNodes() : allNodes();
        int first = nodes.get(0);
        int witness = nodes.get(PROBE_NODE - 1);
        int second = nodes.get(nodeCount - 2);
        int victim = nodes.get(nodeCount - 1);
        String minority = ActionText.names(nodes.subList(nodeCount / 2 + 1, nodeCount));
        switch (shape) {
            case POWEROFF -> at(from, (varies && random.nextBoolean() ? "poweroff " : "partition ") + victim);
            case LOWEST -> at(from, "partition 1");
            case TWO -> at(from, "partition " + second + " | " + victim);
            case SPLIT -> at(from, "partition " + minority);
            case CRASH -> at(from, "crash " + victim);
            case DEAF -> at(from, "loss 100% to " + victim);
            case MUTE -> at(from, "loss 100% from " + victim);
            case PAIR -> at(from, "separate " + first + " | " + victim);
            case ONEWAY -> at(from, "cut " + victim + " > " + first);
            case BRIDGE -> at(from, "separate " + ActionText.names(nodes.subList(0, nodeCount / 2)) + " | " + minority);
            case LOSSY_PAIR -> between(from, "loss " + vary(30, 10, 70) + "%", first, victim);
            case LARGE -> between(from, "blackhole " + vary(1000, 600, 1400), witness, victim);
            case LARGE_NODE -> around(from, "blackhole " + vary(1000, 600, 1400), victim);
            case NO_DATA_IN -> {
                at(from, "filter 0 to " + victim);
                at(from, "restart " + victim); // No ring with the victim can then finish its synchronisation.
            }
            case NO_DATA_OUT -> {
                at(from, "filter 0 from " + victim);
                at(from, "send " + victim + " 100");
            }
            case NO_BULK -> around(from, "filter " + vary(1000, 200, 1400), victim);
            case FLAP -> flap(victim, from, to);
            case LOSSY -> around(from, "loss " + vary(30, 10, 70) + "%", victim);
            case LOSSY_BULK -> {
                around(from, "loss " + vary(30, 10, 70) + "%", victim);
                for (long time = from; time < to; time += 1000) {
                    at(time, "send " + victim + " 60000");
                }
            }
            case SLOW -> {
                long millis = vary(1500, 100, tokenMillis);
                at(from, "slow " + victim + " " + millis + ".." + 2 * millis + " ms");
            }
            case IN_GATHER -> duringRingChange(from, victim, witness, "gather", second);
            case IN_COMMIT -> duringRingChange(from, victim, witness, "commit", second);
            case IN_RECOVERY -> duringRingChange(from, victim, witness, "recovery", second);
            case PAUSE -> at(from, "pause " + victim + " " + vary(2500, tokenMillis / 4, tokenMillis) + " ms");
            case STUTTER -> stutter(varies ? nodes : List.of(victim), from, to);
            case LONG_PAUSE -> at(from, "pause " + victim + " " + vary(10_000, tokenMillis, 4 * tokenMillis) + " ms");
            case PAUSE_CUT -> {
                int paused = varies && random.nextInt(3) == 0 ? first : victim;
                long millis = vary(10_000, tokenMillis / 4, 4 * tokenMillis);
                at(soonAfter(from, 0, to), "pause " + paused + " " + millis + " ms");
                at(soonAfter(from, 0, to), "partition " + victim);
            }
            case SUSPEND -> stopHosts("suspend", nodes, from, to);
            case FREEZE -> stopHosts("freeze", nodes, from, to);
            case REJECT -> at(from, "reject " + victim + " drop-outgoing");
            case REJECT_IN -> at(from, "reject " + victim);
            case REJECT_LINK -> at(from, "reject " + victim + " link 0" + maybeDropOutgoing());
            case REJECT_LAST -> {
                at(from, "unplug " + victim + " link 0");
                at(from, "reject " + victim + " link 1" + maybeDropOutgoing());
            }
            case DRIFT -> {
                // The worst case for the lease: it lasts longest, and the promises end soonest.
                nodes.forEach(node -> drift(from, node, node == victim ? -MAX_DRIFT : MAX_DRIFT));
                at(soonAfter(from, SECOND_FAULT_MILLIS, to), "partition " + victim);
            }
            case MERGE_CUT -> mergeDuringCut(victim, first, from, to);
            case RESTART_CUT -> {
                at(from, "partition " + victim);
                for (int node : nodes.subList(0, (int) vary(1, 1, nodeCount - 1))) {
                    at(soonAfter(from, SECOND_FAULT_MILLIS, to), "restart " + node);
                }
            }
            case BLINK -> blink(victim, from, to);
            case SWITCH -> switchOutages(from, to);
            case BUSY_NODE -> overload(victim, from, to);
            case BUSY_MOST -> nodes.stream().filter(node -> node != witness).forEach(node -> overload(node, from, to));
            case BUSY_ALL -> nodes.forEach(node -> overload(node, from, to));
            case UNPLUG -> at(from, "unplug " + victim + " link 0");
            case DISABLE -> {
                at(from, "disable " + victim + " link 0");
                at(to, "enable " + victim + " link 0");
            }
            case LOSS1 -> at(from, "loss 1%");
            case LOSS5 -> at(from, "loss 5%");
        }
    }

    private void flap(int victim, long from, long to) {
        for (long time = from; time < to; time += vary(3000, tokenMillis / 4, 2 * tokenMillis)) {
            at(time, "partition " + victim);
            time += vary(9000, tokenMillis / 4, 3 * tokenMillis);
            at(Math.min(time, to), "heal");
        }
    }

    /** Stops the last node's host. A random scenario can stop more hosts, and cut the node off when it resumes. */
    private void stopHosts(String action, List<Integer> nodes, long from, long to) {
        long millis = vary(10_000, tokenMillis / 4, 4 * tokenMillis);
        int count = varies && random.nextInt(3) == 0 ? 1 + random.nextInt(nodeCount) : 1;
        for (int node : nodes.subList(nodeCount - count, nodeCount)) {
            at(from, action + " " + node + " " + millis + " ms");
        }
        if (varies && random.nextBoolean()) {
            at(soonAfter(from, 0, to), "partition " + nodes.get(nodeCount - 1));
        }
    }

    /** Lets one node return just as another is cut off. */
    private void mergeDuringCut(int returning, int cutOff, long from, long to) {
        long healMillis = from + vary((to - from) / 2, (to - from) / 4, (to - from) * 3 / 4);
        long cutMillis = Math.max(from, Math.min(to, healMillis + vary(0, -tokenMillis, tokenMillis / 2)));
        at(from, "partition " + returning);
        if (cutMillis < healMillis) {
            at(cutMillis, "partition " + returning + " | " + cutOff);
        }
        at(healMillis, "heal");
        at(Math.max(cutMillis, healMillis), "partition " + cutOff);
    }

    /** Cuts a node off again and again, each time for less than the token timeout. */
    private void blink(int victim, long from, long to) {
        for (long time = from; time < to; time += vary(14_000, tokenMillis / 4, 3 * tokenMillis)) {
            at(
                    time,
                    varies && random.nextInt(4) == 0
                            ? "reject " + victim + maybeDropOutgoing()
                            : "partition " + victim);
            time += vary(2200, tokenMillis / 4, tokenMillis - MARGIN_MILLIS);
            at(Math.min(time, to), "heal");
        }
    }

    /** Cuts all paths again and again. */
    private void switchOutages(long from, long to) {
        String everyNodeAlone = allNodes().stream().map(ActionText::name).collect(Collectors.joining(" | "));
        for (long time = from; time < to; time += vary(8000, tokenMillis / 2, 4 * tokenMillis)) {
            at(time, "partition " + everyNodeAlone);
            time += vary(5000, tokenMillis / 2, 3 * tokenMillis);
            at(Math.min(time, to), "heal");
        }
    }

    /** Returns a time that is the standard delay after another, or up to 1.5 token timeouts if the scenario varies. */
    private long soonAfter(long from, long standardMillis, long to) {
        return Math.min(to, from + vary(standardMillis, 0, 3 * tokenMillis / 2));
    }

    private String maybeDropOutgoing() {
        return varies && random.nextBoolean() ? "" : " drop-outgoing";
    }

    /** Pauses nodes again and again, each time for less than the token timeout. */
    private void stutter(List<Integer> victims, long from, long to) {
        List<Integer> some = victims.subList(0, 1 + random.nextInt(victims.size()));
        for (int victim : some) {
            for (long time = from; time < to; time += vary(12_000, tokenMillis / 20, tokenMillis)) {
                long millis = vary(2000, tokenMillis / 10, tokenMillis * 2 / 3);
                at(time, "pause " + victim + " " + millis + " ms");
                time += millis;
            }
        }
    }

    /**
     * Lets a node compete for its CPU. It runs for short periods, and in between is paused or does not read its
     * packets. Most of these delays are short, and none reaches the token timeout.
     */
    private void overload(int node, long from, long to) {
        long meanMillis = vary(tokenMillis / 8, tokenMillis / 30, tokenMillis / 3);
        for (long time = from; time < to; time += random.nextLong(MIN_RUN_MILLIS, tokenMillis / 10)) {
            long millis = Math.min(1 + (long) (random.nextExponential() * meanMillis), tokenMillis - MARGIN_MILLIS);
            at(time, "pause " + node + " " + (random.nextBoolean() ? millis : random.nextLong(millis)) + " ms");
            at(time, "backlog " + node + " " + millis + " ms");
            time += millis;
        }
    }

    private void duringRingChange(long from, int victim, int witness, String state, int secondVictim) {
        at(from, "partition " + victim);
        at(from, "when " + witness + " " + state + " partition " + victim + " | " + secondVictim);
    }

    private void between(long millis, String action, int first, int second) {
        at(millis, action + " from " + first + " to " + second);
        at(millis, action + " from " + second + " to " + first);
    }

    private void around(long millis, String action, int node) {
        at(millis, action + " from " + node);
        at(millis, action + " to " + node);
    }

    private void at(long millis, String action) {
        lines.add("at " + ActionText.seconds(millis) + " " + action);
    }

    private long vary(long standard, long min, long max) {
        return varies ? random.nextLong(min, max + 1) : standard;
    }

    private String oneOf(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private List<Integer> allNodes() {
        return IntStream.rangeClosed(1, nodeCount).boxed().toList();
    }

    private List<Integer> shuffledNodes() {
        List<Integer> nodes = new ArrayList<>(allNodes());
        Collections.shuffle(nodes, random);
        return nodes;
    }
}
