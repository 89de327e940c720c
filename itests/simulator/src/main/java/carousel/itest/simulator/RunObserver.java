package carousel.itest.simulator;

import carousel.api.internal.totem.ConfigurationChange;
import carousel.api.quorum.QuorumState;

/** Receives the events that checks and measurements of a whole cluster need. */
public interface RunObserver {
    /** Called when a node installs a ring. The node still reports its previous ring during the call. */
    void installed(SimulatedNode node, ConfigurationChange ring);

    /** Called when a node delivers a message of an application. */
    void delivered(SimulatedNode node, int senderNodeId);

    /**
     * Called with each notification of a node's quorum service, and with its answer to a query whenever that may have
     * changed, except by the passing of time. The state may be unchanged. Only runs with the link layer call this.
     */
    default void quorumReported(SimulatedNode node, QuorumState state) {}

    /** Called with each notification of a node's quorum service, before {@link #quorumReported}. */
    default void quorumNotified(SimulatedNode node, QuorumState state) {}

    /** Called after an action of the scenario, which may have added or removed a fault. */
    default void faultsChanged() {}
}
