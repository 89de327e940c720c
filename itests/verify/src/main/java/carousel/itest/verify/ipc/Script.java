package carousel.itest.verify.ipc;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.ipc.IpcService;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Replaces a node service during a replay. It returns the recorded daemon's results and records the IPC server's calls
 * for comparison with the request.
 */
abstract class Script {
    private static final Fields NOTHING = new Fields();

    final Transcript transcript;
    private @Nullable Message request;
    private @Nullable Message answer;
    private Fields heard = new Fields();

    Script(Transcript transcript) {
        this.transcript = transcript;
    }

    /** Returns the IPC service, backed by this script. */
    abstract IpcService service();

    /** The daemon sent an event. */
    abstract void event(Message event);

    /** Returns the requests that reach this script. The server handles all others itself. */
    abstract List<String> heardRequests();

    /** Events that the daemon sent, too, but that its client did not read any more. */
    int unreadEvents() {
        return 0;
    }

    /** A request follows. */
    void expect(Message next) {
        request = next;
        answer = transcript.answer(next);
        heard = new Fields();
    }

    /** Returns the arguments of the server's call since {@link #expect}. */
    Fields heard() {
        return heard;
    }

    /** Whether the recorded request succeeded. */
    boolean isGranted() {
        Message recorded = answer;
        return recorded == null || Difference.error(recorded) == Difference.OK;
    }

    Message request() {
        Message asked = request;
        if (asked == null) {
            throw new IllegalStateException("No request is being replayed.");
        }
        return asked;
    }

    /** Fields of the daemon's answer. */
    Fields answer() {
        Message recorded = answer;
        return recorded == null ? NOTHING : recorded.fields();
    }

    void hear(String name, Object value) {
        heard.put(name, value instanceof Integer number ? (Object) number.longValue() : value);
    }

    /** What the daemon answered. */
    <T> CompletableFuture<T> outcome(Function<Fields, T> result) {
        return isGranted()
                ? CompletableFuture.completedFuture(result.apply(answer()))
                : CompletableFuture.failedFuture(refusal());
    }

    /** Success or refusal, as the daemon had it. */
    @SuppressWarnings("NullAway") // a result of nothing
    CompletableFuture<Void> done() {
        return isGranted() ? CompletableFuture.completedFuture(null) : CompletableFuture.failedFuture(refusal());
    }

    /** The daemon's refusal. */
    CorosyncException refusal() {
        Message recorded = answer;
        int number = recorded == null ? 0 : Difference.error(recorded);
        for (CorosyncStatus status : CorosyncStatus.values()) {
            if (status.number() == number) {
                return new CorosyncException(status, "The recorded daemon rejected the request.");
            }
        }
        throw new Difference(request(), "has a response with the unknown error code " + number);
    }
}
