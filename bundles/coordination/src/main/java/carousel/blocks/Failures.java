package carousel.blocks;

import carousel.api.CorosyncStatus;
import carousel.blocks.internal.replication.Replica;
import carousel.blocks.internal.replication.ReplicaStatus.State;
import carousel.blocks.internal.replication.ReplicationException;
import carousel.common.log.Futures;

/** Turns the failures of the replication engine into the public exception types. */
final class Failures {
    private Failures() {}

    /** Returns the public form of a failure. Any other exception, such as that of a state machine, is only unwrapped. */
    static Throwable translate(Throwable failure) {
        Throwable cause = Futures.cause(failure);
        if (!(cause instanceof ReplicationException known)) {
            return cause;
        }
        String message = String.valueOf(known.getMessage());
        return switch (known.kind()) {
            case NOT_APPLIED -> new NotAppliedException(status(known.state(), CorosyncStatus.TRY_AGAIN), message);
            case OUTCOME_UNKNOWN -> new OutcomeUnknownException(status(known.state(), CorosyncStatus.LIBRARY), message);
            case RESULT_LOST -> new OutcomeUnknownException(status(known.state(), CorosyncStatus.INTERRUPT), message);
            case TOO_BIG ->
                new LimitExceededException(
                        CorosyncStatus.TOO_BIG, "MAX_COMMAND_BYTES", Replica.MAX_COMMAND_BYTES, message);
            case QUEUE_FULL ->
                new LimitExceededException(CorosyncStatus.BUSY, "MAX_PENDING_OPERATIONS", Replica.MAX_PENDING, message);
            case INVALID -> new NotAppliedException(CorosyncStatus.INVALID_PARAM, message);
        };
    }

    /** Returns the status that tells why a member has left its group, or the given one if it has not left. */
    static CorosyncStatus status(State state, CorosyncStatus whileMember) {
        return switch (state) {
            case CLOSED -> CorosyncStatus.BAD_HANDLE;
            case REJECTED -> CorosyncStatus.INVALID_PARAM;
            case FAILED -> CorosyncStatus.LIBRARY;
            default -> whileMember;
        };
    }
}
