package carousel.itest.simulator.plan;

import carousel.api.internal.knet.Knet;
import carousel.api.totem.RingState;
import carousel.itest.simulator.Simulation;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The actions for partial failures: single paths, single links, and faults in the middle of a ring change. */
final class PathActions {
    private PathActions() {}

    /** Kills a node together with its host, so that no closed port is reported to the others. */
    record PowerOff(int node) implements Action {
        @Override
        public List<Integer> nodes() {
            return List.of(node);
        }

        @Override
        public void apply(Simulation simulation) {
            simulation.node(node).powerOff();
        }

        @Override
        public String toString() {
            return "poweroff " + ActionText.name(node);
        }
    }

    /** Cuts both directions between two groups of nodes. Nodes in neither group still reach both. */
    record Separate(List<Integer> left, List<Integer> right) implements Action {
        @Override
        public List<Integer> nodes() {
            return Stream.concat(left.stream(), right.stream()).toList();
        }

        @Override
        public void apply(Simulation simulation) {
            for (int first : left) {
                for (int second : right) {
                    simulation.network.cut(first, second);
                    simulation.network.cut(second, first);
                }
            }
        }

        @Override
        public String toString() {
            return "separate " + ActionText.names(left) + " | " + ActionText.names(right);
        }
    }

    /** Delays the packets to and from a node. */
    record Slow(int node, long minNanos, long maxNanos) implements Action {
        @Override
        public List<Integer> nodes() {
            return List.of(node);
        }

        @Override
        public void apply(Simulation simulation) {
            simulation.network.paths.slowDown(node, minNanos, maxNanos);
        }

        @Override
        public String toString() {
            return "slow " + ActionText.name(node) + " " + ActionText.millis(minNanos) + ".."
                    + ActionText.millis(maxNanos) + " ms";
        }
    }

    /** Makes a node leave its received packets unread for a while, although its timers run. */
    record Backlog(int node, long millis) implements Action {
        @Override
        public List<Integer> nodes() {
            return List.of(node);
        }

        @Override
        public void apply(Simulation simulation) {
            simulation.node(node).backlogMillis(millis);
        }

        @Override
        public String toString() {
            return "backlog " + ActionText.name(node) + " " + millis + " ms";
        }
    }

    /** Silently drops the packets that are longer than a limit. */
    record BlackHole(int maxBytes, int from, int to) implements Action {
        @Override
        public List<Integer> nodes() {
            return List.of(from, to);
        }

        @Override
        public void apply(Simulation simulation) {
            simulation.network.paths.limitPacketSize(from, to, maxBytes);
        }

        @Override
        public String toString() {
            return "blackhole " + maxBytes + ActionText.path(from, to);
        }
    }

    /** Silently drops the ring's messages that are longer than a limit, although probes of every size pass. */
    record MessageFilter(int maxBytes, int from, int to) implements Action {
        @Override
        public List<Integer> nodes() {
            return List.of(from, to);
        }

        @Override
        public void apply(Simulation simulation) {
            simulation.network.paths.limitMessageSize(from, to, maxBytes);
        }

        @Override
        public String toString() {
            return "filter " + maxBytes + ActionText.path(from, to);
        }
    }

    /** Pulls the cable of one link of a node, or disables or enables the link as an administrator would. */
    record ChangeLink(Change change, int node, int link) implements Action {
        enum Change {
            UNPLUG,
            DISABLE,
            ENABLE
        }

        @Override
        public List<Integer> nodes() {
            return List.of(node);
        }

        @Override
        public void apply(Simulation simulation) {
            if (change == Change.UNPLUG) {
                simulation.network.paths.unplug(node, link);
            } else {
                simulation.node(node).setLinkEnabled(link, change == Change.ENABLE);
            }
        }

        @Override
        public String toString() {
            return change.name().toLowerCase(Locale.ROOT) + " " + ActionText.name(node) + " link " + link;
        }
    }

    /**
     * Answers a node's incoming packets with "port unreachable".
     *
     * @param link a link number, or {@link #ALL_LINKS}
     */
    record Reject(int node, int link, boolean dropsOutgoing) implements Action {
        static final int ALL_LINKS = -1;

        @Override
        public List<Integer> nodes() {
            return List.of(node);
        }

        @Override
        public void apply(Simulation simulation) {
            for (int each = 0; each < Knet.MAX_LINKS; each++) {
                if (link == ALL_LINKS || link == each) {
                    simulation.network.paths.reject(node, each, dropsOutgoing);
                }
            }
        }

        @Override
        public String toString() {
            return "reject " + ActionText.name(node) + (link == ALL_LINKS ? "" : " link " + link)
                    + (dropsOutgoing ? " drop-outgoing" : "");
        }
    }

    /** Makes the clock and the timers of a node's host run too fast, or too slow if the percentage is negative. */
    record Drift(int node, double percent) implements Action {
        @Override
        public List<Integer> nodes() {
            return List.of(node);
        }

        @Override
        public void apply(Simulation simulation) {
            simulation.node(node).setDrift(percent / 100);
        }

        @Override
        public String toString() {
            return "drift " + ActionText.name(node) + (percent < 0 ? " " : " +") + percent + "%";
        }
    }

    /** Runs an action as soon as the node enters a state of the ring. {@link Experiment} does the waiting. */
    record When(int node, RingState state, Action action) implements Action {
        @Override
        public List<Integer> nodes() {
            return Stream.concat(Stream.of(node), action.nodes().stream()).toList();
        }

        @Override
        public void apply(Simulation simulation) {
            action.apply(simulation);
        }

        @Override
        public String toString() {
            return "when " + ActionText.name(node) + " " + state.name().toLowerCase(Locale.ROOT) + " " + action;
        }
    }
}
