package carousel.service.sam.internal.singleton.placement;

/** Whether a node can run an application as a singleton. The names are part of the message format. */
public enum Availability {
    /** The node can start an instance now. */
    READY,
    /** The node runs an instance, or waits for its restart delay. It keeps its rank among the candidates. */
    BUSY,
    /** The application is stopped or has failed on the node. */
    UNAVAILABLE,
    /** The node runs the application without {@code singleton}, or has one of its mounts active. No node may start it. */
    UNCOORDINATED
}
