package carousel.blocks.internal.requests;

import carousel.api.cpg.GroupMember;
import carousel.common.log.LogLimiter;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reassembles the responses that arrive in parts. A responder sends one response at a time, so each member has at most
 * one that is incomplete. Not thread-safe.
 */
public final class ResponseParts {
    private static final Logger LOG = LoggerFactory.getLogger(ResponseParts.class);

    /** Receives the outcome of each response. */
    @FunctionalInterface
    public interface Receiver {
        /** Handles a response, which is null if it had to be dropped. */
        void responded(long number, GroupMember sender, byte @Nullable [] response);
    }

    private record Incomplete(long number, ByteBuffer bytes) {}

    private final long maxBytes;
    private final Receiver receiver;
    private final Map<GroupMember, Incomplete> bySender = new HashMap<>();
    private final LogLimiter dropLog = LogLimiter.every(Duration.ofSeconds(10));

    /** @param maxBytes limits the sum of the lengths of all incomplete responses */
    public ResponseParts(long maxBytes, Receiver receiver) {
        this.maxBytes = maxBytes;
        this.receiver = receiver;
    }

    /** Adds the part of a response that begins at an offset. */
    public void add(GroupMember sender, long number, int totalBytes, int offset, ByteBuffer part) {
        Incomplete response = bySender.remove(sender);
        if (offset == 0) {
            response = begin(sender, number, totalBytes);
        }
        if (response == null
                || response.number() != number
                || response.bytes().position() != offset
                || response.bytes().remaining() < part.remaining()) {
            // The response is too long, or the sender was out of reach while it sent an earlier part.
            receiver.responded(number, sender, null);
        } else if (response.bytes().put(part).hasRemaining()) {
            bySender.put(sender, response);
        } else {
            receiver.responded(number, sender, response.bytes().array());
        }
    }

    private @Nullable Incomplete begin(GroupMember sender, long number, int totalBytes) {
        long freeBytes = maxBytes
                - bySender.values().stream()
                        .mapToLong(other -> other.bytes().capacity())
                        .sum();
        if (totalBytes < 0 || totalBytes > freeBytes) {
            if (dropLog.tryAcquire(System.nanoTime())) {
                LOG.warn(
                        "Dropped a response of {} bytes from member {}, because only {} bytes of heap are left for"
                                + " incomplete responses. Increase the heap or shorten the responses.{}",
                        totalBytes,
                        sender,
                        freeBytes,
                        dropLog.takeSuffix());
            }
            return null;
        }
        return new Incomplete(number, ByteBuffer.allocate(totalBytes));
    }

    /** Drops the incomplete responses of all other members. */
    public void retain(Collection<GroupMember> members) {
        bySender.keySet().retainAll(members);
    }
}
