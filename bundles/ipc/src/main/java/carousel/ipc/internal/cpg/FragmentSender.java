package carousel.ipc.internal.cpg;

import carousel.api.CorosyncStatus;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.FragmentType;
import carousel.api.ipc.IpcClient;
import carousel.api.ipc.IpcSession.Progress;
import carousel.ipc.internal.cpg.LongMessageBudget.Reservation;
import carousel.ipc.internal.message.ClientReplies;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the fragments of one client's long messages to its group as they arrive. The response to each fragment reports
 * whether the ring has accepted it. Use it on the event loop only.
 */
final class FragmentSender {
    private static final Logger LOG = LoggerFactory.getLogger("CPG");

    private final IpcClient client;
    private final CpgSession session;
    private final LongMessageBudget budget;
    private final ClientReplies replies;

    /** The reservation of the incomplete message, or null if there is none. */
    private @Nullable Reservation reservation;

    /** Whether the message lost its reservation, and the client has not been notified yet. */
    private boolean isRevoked;

    FragmentSender(IpcClient client, CpgSession session, LongMessageBudget budget) {
        this.client = client;
        this.session = session;
        this.budget = budget;
        replies = new ClientReplies(client);
    }

    /** Serves a {@link CpgRequests#PART} request. */
    Progress send(ByteBuffer request) {
        FragmentType type = CpgRequests.partType(request);
        if (type == FragmentType.FIRST) {
            CorosyncStatus rejection = begin(CpgRequests.totalLength(request));
            if (rejection != null) {
                return replies.now(fail(rejection));
            }
        }
        Reservation message = reservation;
        ByteBuffer part = CpgRequests.part(request);
        if (message == null || part == null || part.remaining() > message.sizeBytes()) {
            return replies.now(fail(isRevoked ? CorosyncStatus.INTERRUPT : CorosyncStatus.INVALID_PARAM));
        }
        message.fragmentReceived();
        CompletableFuture<?>[] results = Fragment.split(part, type).stream()
                .map(fragment -> session.multicastFragment(fragment.type(), message.sizeBytes(), fragment.bytes()))
                .toArray(CompletableFuture<?>[]::new);
        return replies.when(CompletableFuture.allOf(results), _ -> sent(message, type), this::fail);
    }

    /** Makes a reservation for a new message. Returns the reason if the message is rejected. */
    private @Nullable CorosyncStatus begin(int totalBytes) {
        cancel();
        // Reject instead of delaying the response: this client may be the slow reader, and it cannot read while it
        // waits. Only a first fragment is rejected, because rejecting a later one makes libcpg restart the message.
        if (client.isCongested()) {
            return CorosyncStatus.TRY_AGAIN;
        }
        if (totalBytes < 0 || totalBytes > budget.maxMessageBytes()) {
            return CorosyncStatus.TOO_BIG;
        }
        reservation = budget.reserve(totalBytes, client.loop().nanoTime(), this::revoked);
        return reservation == null ? CorosyncStatus.TRY_AGAIN : null;
    }

    private ByteBuffer sent(Reservation message, FragmentType type) {
        if (type == FragmentType.LAST) {
            release();
        } else {
            message.fragmentSent(client.loop().nanoTime());
        }
        return CpgResponses.ok(CpgResponses.PART);
    }

    private ByteBuffer fail(CorosyncStatus status) {
        cancel();
        return CpgResponses.error(CpgResponses.PART, status);
    }

    private void revoked() {
        LOG.warn(
                "Dropped an incomplete message of process {}: the process stopped sending fragments, and another"
                        + " client needs the memory.",
                client.processId());
        cancel();
        isRevoked = true;
    }

    /** Ends the incomplete message, and makes the group's members release its fragments. */
    private void cancel() {
        if (reservation != null) {
            session.cancelFragments();
        }
        release();
    }

    /** Releases the reservation. That is enough when the client leaves, because the members then drop its fragments. */
    void release() {
        if (reservation != null) {
            reservation.release();
        }
        reservation = null;
        isRevoked = false;
    }
}
