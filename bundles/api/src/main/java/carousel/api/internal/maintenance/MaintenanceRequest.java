package carousel.api.internal.maintenance;

/**
 * One change of the maintenance modes.
 *
 * @param action what to change
 * @param singleton the name of the singleton; empty for an action on a node
 * @param nodeId the node to act on, or the destination of a move; otherwise 0
 * @param isForced whether to ignore ring members that have no supervisor, and frozen singletons on a node that goes
 *     into standby. With ENABLE, the singleton also starts without the modes that those members may know.
 *     With MOVE, the destination tries although it seems to lack something
 */
public record MaintenanceRequest(Action action, String singleton, int nodeId, boolean isForced) {
    /** The kind of a change. */
    public enum Action {
        /** Moves the singletons and floating addresses off a node, and drains its backends. */
        STANDBY,
        /** Ends the standby of a node. Singletons do not move back. */
        UNSTANDBY,
        /** Moves a singleton to a node, which also becomes its preferred node. The node id 0 clears the preference. */
        MOVE,
        /** Stops a singleton, and lets no node start it. */
        DISABLE,
        /** Lets a disabled singleton start again. */
        ENABLE,
        /** Keeps a singleton from being restarted or moved. */
        FREEZE,
        /** Ends the freeze of a singleton. */
        UNFREEZE
    }
}
