package carousel.itest.simulator.plan;

import carousel.itest.simulator.DetectionSetting;
import carousel.itest.simulator.SimulatedNode;
import carousel.itest.simulator.Simulation;
import java.util.List;

/** The actions that affect the lease through a host's clock or configuration. */
final class HostActions {
    private HostActions() {}

    /** Stops a host together with its clock: by a suspend, which its kernel notices, or by a hypervisor's pause. */
    record StopClock(int node, long millis, boolean isSuspend) implements Action {
        @Override
        public List<Integer> nodes() {
            return List.of(node);
        }

        @Override
        public void apply(Simulation simulation) {
            SimulatedNode stopped = simulation.node(node);
            if (isSuspend) {
                stopped.clock().suspend(millis);
            } else {
                stopped.clock().freeze(millis);
            }
            // A client can query the quorum before the node's event loop runs again.
            simulation.afterMillis(millis, () -> simulation.queryQuorum(stopped));
        }

        @Override
        public String toString() {
            return (isSuspend ? "suspend " : "freeze ") + ActionText.name(node) + " " + millis + " ms";
        }
    }

    /** Changes {@code totem.failure_detection} in a node's file, and reloads it if the node is running. */
    record Detection(int node, DetectionSetting setting) implements Action {
        @Override
        public List<Integer> nodes() {
            return List.of(node);
        }

        @Override
        public void apply(Simulation simulation) {
            simulation.node(node).setDetection(setting);
        }

        @Override
        public String toString() {
            return "detection " + ActionText.name(node) + " " + setting;
        }
    }
}
