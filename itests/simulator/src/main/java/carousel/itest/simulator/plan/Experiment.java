package carousel.itest.simulator.plan;

import carousel.api.internal.totem.TotemFactory;
import carousel.api.totem.TotemSettings;
import carousel.itest.simulator.LinkLayer;
import carousel.itest.simulator.SimulatedNode;
import carousel.itest.simulator.SimulatedSatellites;
import carousel.itest.simulator.SimulatedSingletons;
import carousel.itest.simulator.Simulation;
import carousel.itest.simulator.VoteCounter;
import carousel.itest.simulator.check.Miss;
import carousel.itest.simulator.check.Violation;
import carousel.itest.simulator.failover.FailoverChecker;
import carousel.itest.simulator.failover.Probe;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a plan. After its faults, everything is repaired. The nodes must then form one ring (E-23), keep it (E-24), and
 * deliver every message.
 */
public final class Experiment {
    private static final int MAX_START_MILLIS = 500;
    private static final int SETTLE_MILLIS = 1200;
    private static final int MAX_SETTLE_ROUNDS = 10;
    private static final int STABLE_MILLIS = 3000;

    /** Longer than any delay that the faults of a run with the link layer add to a packet. */
    private static final int LINK_SETTLE_MILLIS = 13_000;

    private static final int REPAIR_EVERY = 12;
    private static final int RING_CHECK_MILLIS = 7;
    private static final int MAX_BACKLOG = 200;
    /** For the backlog of long messages to be sent. */
    private static final int MAX_DRAIN_MILLIS = 120_000;

    /** The part of the duration that has no random faults. */
    private static final int FAULTLESS_MILLIS = 5000;

    private static final int CLOCK_STEP_MILLIS = 3_600_000;

    private final Plan plan;
    private final Simulation simulation;
    private final Random random;
    private final ParkingDriver parking;
    private final Map<String, Integer> actions = new TreeMap<>();
    private final List<PathActions.When> waiting = new ArrayList<>();
    private boolean traffic = true;
    private @Nullable SimulatedSatellites satellites;
    private @Nullable SimulatedSingletons singletons;
    private @Nullable Probe probe;
    private @Nullable FailoverChecker failover;
    private long faultyMillis;
    private long convergenceMillis;

    /** Prepares an experiment. */
    public Experiment(Plan plan, long seed, TotemFactory factory) {
        this(plan, seed, factory, VoteCounter::real);
    }

    /** Prepares an experiment whose nodes use another implementation of the quorum service. */
    public Experiment(Plan plan, long seed, TotemFactory factory, Supplier<VoteCounter> counters) {
        this.plan = plan;
        simulation = new Simulation(seed, factory);
        random = simulation.random;
        plan.nodes().forEach(simulation::add);
        parking = new ParkingDriver(simulation, plan, seed);
        plan.delay().apply(simulation);
        LinkLayer layer = plan.linkLayer();
        if (layer != null) {
            simulation.useLinkLayer(layer, counters);
            failover = FailoverChecker.attach(simulation, layer, plan.nodes().get(0));
        } else if (plan.mixedFaults()) {
            simulation.countVotes(counters);
        }
        // The supervisors' messages would add to the traffic that a probe measures.
        if (layer != null && !layer.isMixed() && plan.probe() == null) {
            singletons = simulation.addSingleton(plan.mixedFaults());
        }
        Probe.Settings probeSettings = plan.probe();
        if (probeSettings != null) {
            probe = new Probe(simulation, probeSettings, firstFaultMillis(), plan.durationMillis());
            simulation.addRunObserver(probe);
        }
        if (plan.steps().stream().anyMatch(step -> step.action() instanceof PathActions.When)) {
            // A node sends a datagram in every state, but perhaps before it has finished the transition.
            simulation.observe((from, datagram) -> {
                if (!waiting.isEmpty()) {
                    simulation.afterMillis(0, this::applyWaiting);
                }
            });
        }
    }

    private long firstFaultMillis() {
        return plan.steps().stream()
                .filter(step -> !(step.action() instanceof Action.Start))
                .mapToLong(Step::fromMillis)
                .min()
                .orElse(0);
    }

    /** Returns what the scenario's probe measured, if it has one. */
    public Optional<Probe.Result> measurement() {
        return Optional.ofNullable(probe).map(Probe::result);
    }

    /** Adds satellites around the ring, with faults of their own. */
    public Experiment withSatellites(int count) {
        satellites = simulation.addSatellites(count);
        return this;
    }

    /** Returns the simulation. */
    public Simulation simulation() {
        return simulation;
    }

    /** Returns the settings of the first node. */
    public TotemSettings settings() {
        return plan.nodes().get(0);
    }

    /** Returns the duration of the scenario, without the final phases. */
    public long durationMillis() {
        return plan.durationMillis();
    }

    /** Returns whether the scenario has a {@code tell} action. */
    public boolean hasNarration() {
        return plan.steps().stream().anyMatch(step -> step.action() instanceof Action.LogNote);
    }

    /** How often each kind of action was done. */
    public Map<String, Integer> actions() {
        return actions;
    }

    /** Returns how long the nodes took to form one ring after the final repair. */
    public long convergenceMillis() {
        return convergenceMillis;
    }

    /** Returns the longest stall of a healthy majority so far. Only runs with the link layer measure it. */
    public long longestStallMillis() {
        return failover == null ? 0 : failover.longestStallMillis();
    }

    /** Returns the plan. */
    public Plan plan() {
        return plan;
    }

    /** Runs the experiment. Throws a violation immediately, and otherwise the first miss when the run has ended. */
    public void run() {
        runAllowingMisses();
        List<Miss> misses = simulation.misses.list();
        if (!misses.isEmpty()) {
            throw new Violation(misses.get(0).report());
        }
    }

    /** Runs the experiment, and throws only violations. The misses are then in {@link Simulation#misses}. */
    public void runAllowingMisses() {
        faultyMillis = plan.mixedFaults() && plan.linkLayer() == null
                ? Math.max(plan.durationMillis() / 2, plan.durationMillis() - FAULTLESS_MILLIS)
                : plan.durationMillis();
        parking.start();
        startNodes();
        for (SimulatedNode node : simulation.nodes()) {
            scheduleMessage(node);
        }
        plan.steps().forEach(this::schedule);
        if (plan.mixedFaults()) {
            scheduleFault(new MixedFaults(simulation, plan.linkLayer() != null));
        }
        boolean faultless = plan.steps().isEmpty() && !plan.mixedFaults();
        if (faultless) {
            simulation.runMillis(1);
            simulation.runUntilOneView(boundMillis());
            simulation.checker.stable(true);
        }
        simulation.runMillis(Math.max(0, faultyMillis - simulation.nowMillis()));
        traffic = false;
        SimulatedSatellites around = satellites;
        if (around != null) {
            around.stopFaults();
        }
        Optional.ofNullable(singletons).ifPresent(SimulatedSingletons::stopFaults);
        repairAndConverge();
        if (simulation.checker.areContentsIntact()) {
            Optional.ofNullable(singletons).ifPresent(singleton -> singleton.finish(boundMillis()));
            if (around != null) {
                around.finish();
            }
            checkStability();
            simulation.check();
        }
    }

    private void startNodes() {
        if (plan.steps().stream().anyMatch(step -> step.action() instanceof Action.Start)) {
            return;
        }
        for (SimulatedNode node : simulation.nodes()) {
            simulation.afterMillis(plan.mixedFaults() ? random.nextInt(MAX_START_MILLIS) : 0, () -> {
                if (!node.isRunning()) {
                    node.start();
                }
            });
        }
    }

    /** Repairs all faults and checks that the nodes form one ring (E-23). */
    private void repairAndConverge() {
        apply(new Action.RestoreLinks());
        apply(new Action.Start(Action.ANY, false));
        boolean isAnyLeaving = isAnyLeaving(); // such a node can be started only after it has stopped
        LinkLayer layer = plan.linkLayer();
        for (int link = 0; layer != null && link < layer.links(); link++) {
            for (SimulatedNode node : simulation.nodes()) {
                node.setLinkEnabled(link, true);
            }
        }
        simulation.runUntil(
                "all pauses have ended",
                plan.durationMillis() + boundMillis(),
                () -> simulation.nodes().stream().noneMatch(SimulatedNode::isPaused));
        if (isAnyLeaving) {
            simulation.runUntil("all clean stops have ended", boundMillis(), () -> !isAnyLeaving());
            apply(new Action.Start(Action.ANY, false));
        }
        if (!simulation.checker.areContentsIntact()) {
            simulation.runMillis(
                    boundMillis()); // a token that was changed unnoticed may have stalled the ring permanently
            return;
        }
        convergenceMillis = simulation.runUntilOneView(boundMillis());
        // A late datagram may still arrive and cause another ring change.
        simulation.runMillis(layer == null ? SETTLE_MILLIS : LINK_SETTLE_MILLIS);
        simulation.runUntilOneView(boundMillis());
        simulation.runUntilOneRing(MAX_DRAIN_MILLIS);
    }

    private boolean isAnyLeaving() {
        return simulation.nodes().stream().anyMatch(node -> node.isRunning() && node.isLeaving());
    }

    /** Checks that the ring stays stable under load and while the clocks step (E-24). */
    private void checkStability() {
        if (plan.linkLayer() != null
                && simulation.nodes().stream().anyMatch(node -> node.isRunning() && !node.isQuorate())) {
            throw new Violation(simulation.describe("W-8: all nodes are in one ring, but not all are quorate"));
        }
        simulation.checker.stable(true);
        traffic = true;
        for (SimulatedNode node : simulation.nodes()) {
            scheduleMessage(node);
            if (plan.linkLayer() == null) { // knet measures with the monotonic clock, which never steps in reality
                simulation.afterMillis(STABLE_MILLIS / 2, () -> node.stepClockMillis(CLOCK_STEP_MILLIS));
            }
        }
        simulation.runMillis(STABLE_MILLIS);
        traffic = false;
        simulation.runUntilOneRing(MAX_DRAIN_MILLIS);
        parking.checkPromptToken();
        settle();
    }

    /** Lets the last messages reach all nodes. A supervisor's timer can send another one at any moment. */
    private void settle() {
        long accepted = -1;
        for (int round = 0; round < MAX_SETTLE_ROUNDS && accepted != simulation.checker.messagesAccepted(); round++) {
            accepted = simulation.checker.messagesAccepted();
            simulation.runMillis(SETTLE_MILLIS);
        }
    }

    /** Checklist 3: a round of consensus for each node that is found silent, a lost token for each failed attempt. */
    private long boundMillis() {
        TotemSettings settings = plan.nodes().get(0);
        long round = settings.tokenMillis() + settings.consensusMillis();
        LinkLayer layer = plan.linkLayer();
        return SETTLE_MILLIS
                + (layer == null ? 0 : layer.maxHoldDownMillis(simulation.network.paths.hadMessageFilter()))
                + 2 * (settings.mergeMillis() + settings.holdMillis())
                + (4L + plan.nodes().size()) * round;
    }

    private void scheduleMessage(SimulatedNode node) {
        Probe.Settings probeSettings = plan.probe();
        if (plan.messagesPerSecond() <= 0 || (probeSettings != null && probeSettings.nodeId() == node.id())) {
            return;
        }
        long gap = (long) (-Math.log(1 - random.nextDouble()) * 1000 / plan.messagesPerSecond());
        simulation.afterMillis(1 + gap, () -> {
            if (traffic) {
                if (node.isRunning() && node.backlog() < MAX_BACKLOG) {
                    node.send(plan.minBytes() + random.nextInt(plan.maxBytes() - plan.minBytes() + 1));
                }
                scheduleMessage(node);
            }
        });
    }

    private void schedule(Step step) {
        long first = step.repeats() ? step.fromMillis() : between(step.fromMillis(), step.toMillis());
        simulation.afterMillis(first, () -> {
            if (step.repeats()) {
                repeat(step);
            } else {
                apply(step.action());
            }
        });
    }

    private void repeat(Step step) {
        simulation.afterMillis(between(step.everyMinMillis(), step.everyMaxMillis()), () -> {
            if (simulation.nowMillis() < Math.min(step.toMillis(), faultyMillis)) {
                apply(step.action());
                repeat(step);
            }
        });
    }

    private void scheduleFault(MixedFaults faults) {
        simulation.afterMillis(faults.nextGapMillis(), () -> {
            if (simulation.nowMillis() >= faultyMillis) {
                return;
            }
            if (random.nextInt(REPAIR_EVERY) == 0) {
                apply(new Action.RestoreLinks());
                awaitOneRing(faults, -1);
            } else {
                apply(faults.next());
                scheduleFault(faults);
            }
        });
    }

    /** Waits until the running nodes have one ring (E-23), and then resumes the random faults. */
    private void awaitOneRing(MixedFaults faults, long sinceMillis) {
        boolean paused = simulation.nodes().stream().anyMatch(SimulatedNode::isPaused);
        // A scripted fault can begin during the wait, which then starts again after its repair.
        long since = simulation.network.paths.exist()
                ? -1
                : (sinceMillis < 0 && !paused ? simulation.nowMillis() : sinceMillis);
        if (!paused && (simulation.isOneView() || !simulation.checker.areContentsIntact())) {
            scheduleFault(faults);
            return;
        }
        if (since >= 0 && simulation.nowMillis() - since > boundMillis()) {
            throw new Violation(simulation.describe("E-23: the running nodes did not form one ring within "
                    + boundMillis() + " ms after the network was repaired"));
        }
        simulation.afterMillis(RING_CHECK_MILLIS, () -> {
            if (simulation.nowMillis() < faultyMillis) {
                awaitOneRing(faults, since);
            }
        });
    }

    private long between(long from, long to) {
        return from + (to > from ? random.nextInt((int) (to - from + 1)) : 0);
    }

    private void applyWaiting() {
        for (PathActions.When when : List.copyOf(waiting)) {
            SimulatedNode node = simulation.node(when.node());
            if (node.isRunning() && node.status().state() == when.state() && waiting.remove(when)) {
                apply(when.action());
            }
        }
    }

    private void apply(Action action) {
        if (action instanceof PathActions.When when) {
            waiting.add(when);
            return;
        }
        if (action instanceof Action.RestoreLinks) {
            waiting.clear();
        }
        String text = action.toString();
        if (action instanceof Action.LogNote) {
            simulation.note(0, text);
            return;
        }
        int blank = text.indexOf(' ');
        actions.merge(blank < 0 ? text : text.substring(0, blank), 1, Integer::sum);
        simulation.note(0, text);
        action.apply(simulation);
        if (!(action instanceof Action.Send)) {
            simulation.faultsChanged();
        }
    }
}
