package carousel.ipc.internal.message;

import carousel.api.CorosyncStatus;
import carousel.api.ipc.IpcClient;
import carousel.api.ipc.IpcSession.Progress;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Responds to one client's requests, immediately or when a result becomes available. */
public final class ClientReplies {
    private static final Logger LOG = LoggerFactory.getLogger("QB");

    private final IpcClient client;

    /** Creates an instance for one client. */
    public ClientReplies(IpcClient client) {
        this.client = client;
    }

    /** Responds immediately. */
    public Progress now(ByteBuffer toResponse) {
        client.respond(toResponse);
        return Progress.DONE;
    }

    /**
     * Responds when the result is available, which may be immediately.
     *
     * @param toResponse builds the response for a result; called on the event loop
     * @param toError builds the response for a failure; called on the event loop
     */
    public <T> Progress when(
            CompletableFuture<T> result,
            Function<? super T, ByteBuffer> toResponse,
            Function<CorosyncStatus, ByteBuffer> toError) {
        if (result.isDone()) {
            return now(result.handle((value, problem) -> toResponse(value, problem, toResponse, toError))
                    .join());
        }
        CompletableFuture<Void> responded = result.handleAsync(
                (value, problem) -> {
                    if (client.isOpen()) {
                        client.respond(toResponse(value, problem, toResponse, toError));
                    }
                    return null;
                },
                client.loop());
        responded.exceptionally(e -> {
            LOG.warn("Cannot send a response to a client", e);
            return null;
        });
        return Progress.RESPONSE_PENDING;
    }

    private static <T> ByteBuffer toResponse(
            T value,
            Throwable problem,
            Function<? super T, ByteBuffer> toResponse,
            Function<CorosyncStatus, ByteBuffer> toError) {
        return problem == null ? toResponse.apply(value) : toError.apply(IpcMessages.status(problem));
    }

    /** Responds with only a status when a call without a result completes. */
    public Progress status(int responseId, CompletableFuture<Void> done) {
        return when(done, _ -> IpcMessages.ok(responseId), status -> IpcMessages.error(responseId, status));
    }
}
