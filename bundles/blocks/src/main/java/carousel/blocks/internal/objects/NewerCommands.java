package carousel.blocks.internal.objects;

import carousel.api.CorosyncStatus;
import carousel.blocks.NotAppliedException;
import carousel.blocks.internal.replication.ReplicaStatus;

/** Guards the commands that older releases do not know. Such a command makes their members leave their group. */
public final class NewerCommands {
    private NewerCommands() {}

    /**
     * Checks that all reachable members know entries with a time to live.
     *
     * @param operation starts the message, as in "A time to live"
     * @throws NotAppliedException if one does not
     */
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
