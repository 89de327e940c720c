package carousel.blocks.internal.replication;

/** The failure of an operation of a {@link Replica}. */
public final class ReplicationException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** What happened to the operation. */
    public enum Kind {
        /** It was not applied and never will be. */
        NOT_APPLIED,
        /** It may have been applied, or may still be applied, but not after a later command of this member. */
        OUTCOME_UNKNOWN,
        /** It was applied while this member was behind, so its result is unknown. */
        RESULT_LOST,
        /** It was not applied, because it exceeds {@link Replica#MAX_COMMAND_BYTES}. */
        TOO_BIG,
        /** It was not applied, because too many operations are pending. */
        QUEUE_FULL,
        /** It was not applied, because it is not allowed in the group's current state. */
        INVALID
    }

    private final Kind kind;
    private final ReplicaStatus.State state;

    public ReplicationException(Kind kind, ReplicaStatus.State state, String message) {
        super(message);
        this.kind = kind;
        this.state = state;
    }

    public Kind kind() {
        return kind;
    }

    /** Returns the member's state at the time of the failure. */
    public ReplicaStatus.State state() {
        return state;
    }
}
