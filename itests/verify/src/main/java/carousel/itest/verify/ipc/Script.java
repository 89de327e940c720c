package carousel.itest.verify.ipc;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.ipc.IpcService;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Replaces a node service during a replay. It returns the recorded daemon's results and records the IPC server's calls
 * for comparison with the request.
 */
abstract class Script {
    private static final MessageFields NOTHING = new MessageFields();

    final Transcript transcript;
    private @Nullable Message request;
    private @Nullable Message response;
    private MessageFields recordedCall = new MessageFields();

    Script(Transcript transcript) {
        this.transcript = transcript;
    }

    /** Returns the IPC service, backed by this script. */
    abstract IpcService service();

    /** The daemon sent an event. */
    abstract void event(Message event);

    /** Returns the requests that reach this script. The server handles all others itself. */
    abstract List<String> receivedRequests();

    /** Events that the daemon sent, too, but that its client did not read any more. */
    int unreadEvents() {
        return 0;
    }

    /** Returns the fields of the current request's response that need not have the recorded content. */
    Set<String> liveFields() {
        return Set.of();
    }

    /** A request follows. */
    void expect(Message next) {
        request = next;
        response = transcript.response(next);
        recordedCall = new MessageFields();
    }

    /** Returns the arguments of the server's call since {@link #expect}. */
    MessageFields recordedCall() {
        return recordedCall;
    }

    /** Whether the recorded request succeeded. */
    boolean isGranted() {
        Message recorded = response;
        return recorded == null || Difference.error(recorded) == Difference.OK;
    }

    Message request() {
        Message current = request;
        if (current == null) {
            throw new IllegalStateException("No request is being replayed.");
        }
        return current;
    }

    /** Fields of the daemon's answer. */
    MessageFields response() {
        Message recorded = response;
        return recorded == null ? NOTHING : recorded.fields();
    }

    void recordArgument(String name, Object value) {
        recordedCall.put(name, value instanceof Integer number ? (Object) number.longValue() : value);
    }

    /** What the daemon answered. */
    <T> CompletableFuture<T> outcome(Function<MessageFields, T> result) {
        return isGranted()
                ? CompletableFuture.completedFuture(result.apply(response()))
                : CompletableFuture.failedFuture(refusal());
    }

    /** Success or refusal, as the daemon had it. */
    @SuppressWarnings("NullAway") // a result of nothing
    CompletableFuture<Void> done() {
        return isGranted() ? CompletableFuture.completedFuture(null) : CompletableFuture.failedFuture(refusal());
    }

    /** The daemon's refusal. */
    CorosyncException refusal() {
        Message recorded = response;
        int number = recorded == null ? 0 : Difference.error(recorded);
        for (CorosyncStatus status : CorosyncStatus.values()) {
            if (status.number() == number) {
                return new CorosyncException(status, "The recorded daemon rejected the request.");
            }
        }
        throw new Difference(request(), "has a response with the unknown error code " + number);
    }
}
