package carousel.blocks.internal.objects;

import carousel.api.CorosyncStatus;
import carousel.blocks.NotAppliedException;
import carousel.blocks.internal.replication.ReplicaStatus;

/** Guards the commands that older releases do not know. Such a command makes their members leave their group. */
public final class NewerCommands {
    private NewerCommands() {}

    /**
     * Checks that all reachable members know the commands of release 0.4.0.
     *
     * @param operation starts the message, as in "A transaction"
     * @throws NotAppliedException if one does not
     */
    public static void requireSupport(ReplicaStatus status, String operation) {
        if (!status.olderNodes().isEmpty()) {
            throw new NotAppliedException(
                    CorosyncStatus.NOT_SUPPORTED,
                    operation + " needs release 0.4.0 on all members, but the nodes "
                            + status.olderNodes().stream()
                                    .map(Integer::toUnsignedString)
                                    .toList()
                            + " run 0.3.0. Finish the rolling upgrade first. The operation was not applied.");
        }
    }

    /** Checks like {@link #requireSupport} that all reachable members know entries with a time to live. */
    public static void requireExpirySupport(ReplicaStatus status, String operation) {
        if (!status.nodesBefore05().isEmpty()) {
            throw new NotAppliedException(
                    CorosyncStatus.NOT_SUPPORTED,
                    operation + " needs release 0.5.0 on all members, but the nodes "
                            + status.nodesBefore05().stream()
                                    .map(Integer::toUnsignedString)
                                    .toList()
                            + " run an older one. Finish the rolling upgrade first. The operation was not applied.");
        }
    }
}
