package carousel.itest.simulator.plan;

/** Which nodes of a plan enable token parking. Simulated daemons never do. */
public enum Parking {
    /** All nodes. */
    YES,
    /** No node. */
    NO,
    /** The nodes turn it on and off at random, as they would with reloads and rolling upgrades. */
    MIXED
}
