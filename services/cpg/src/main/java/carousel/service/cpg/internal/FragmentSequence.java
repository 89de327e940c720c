package carousel.service.cpg.internal;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cpg.FragmentType;
import carousel.api.service.ServiceContext;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the fragments of one session's messages. It cancels a message if the group's membership changes between two of
 * its fragments (services reference 2.1), or if the fragments do not add up. Use it on the event loop only.
 */
final class FragmentSequence {
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    private final CpgService service;
    private final Session session;
    private final ByteBuffer header = CpgMessages.newPartialHeader();

    /** The length of the message that is partly sent, or 0 if there is none. */
    private int totalBytes;

    private int sentBytes;

    /** The group's count of membership changes when the first fragment was sent. */
    private long groupChanges;

    FragmentSequence(CpgService service, Session session) {
        this.service = service;
        this.session = session;
    }

    /**
     * Sends a fragment. A first fragment of a message of length 0 only cancels the partly sent message.
     *
     * @return false if the ring's send queue is full; nothing has changed then
     * @throws CorosyncException INTERRUPT or INVALID_PARAM if the message is cancelled
     */
    boolean send(ServiceContext ring, FragmentType type, int messageBytes, ByteBuffer fragment) {
        if (type == FragmentType.FIRST && messageBytes == 0) {
            return cancel(ring);
        }
        long changes = service.changesOf(session);
        int offsetBytes = type == FragmentType.FIRST ? 0 : sentBytes;
        CorosyncException problem = type == FragmentType.FIRST ? null : interruption(changes, messageBytes);
        if (problem == null) {
            problem = lengthProblem(type, messageBytes, (long) offsetBytes + fragment.remaining());
        }
        if (problem != null) {
            if (!cancel(ring)) {
                return false;
            }
            throw problem;
        }
        if (!multicast(ring, type, messageBytes, fragment)) {
            return false;
        }
        totalBytes = type == FragmentType.LAST ? 0 : messageBytes;
        sentBytes = offsetBytes + fragment.remaining();
        groupChanges = changes;
        return true;
    }

    private @Nullable CorosyncException interruption(long changes, int messageBytes) {
        String cause;
        if (totalBytes == 0 || totalBytes != messageBytes) {
            cause = "Group " + session.name() + " is not waiting for the next fragment";
        } else if (changes != groupChanges) {
            cause = "The membership of group " + session.name() + " changed between the fragments";
        } else {
            return null;
        }
        return new CorosyncException(
                CorosyncStatus.INTERRUPT,
                cause + " of a message of " + messageBytes + " bytes. No member received it; send it again.");
    }

    private static @Nullable CorosyncException lengthProblem(FragmentType type, int messageBytes, long endBytes) {
        return (type == FragmentType.LAST ? endBytes == messageBytes : endBytes <= messageBytes)
                ? null
                : new CorosyncException(
                        CorosyncStatus.INVALID_PARAM,
                        "The fragments of a message have " + endBytes + " bytes, expected " + messageBytes + ".");
    }

    /** Makes the receivers drop the fragments that they hold. Otherwise they would wait for the rest forever. */
    private boolean cancel(ServiceContext ring) {
        if (totalBytes != 0 && !multicast(ring, FragmentType.FIRST, 0, EMPTY)) {
            return false;
        }
        totalBytes = 0;
        return true;
    }

    private boolean multicast(ServiceContext ring, FragmentType type, int messageBytes, ByteBuffer fragment) {
        CpgMessages.putPartial(
                header, session.name(), session.self(), messageBytes, fragment.remaining(), type.number());
        return ring.multicast(header, fragment);
    }
}
