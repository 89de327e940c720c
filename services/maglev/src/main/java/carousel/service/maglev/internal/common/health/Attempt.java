package carousel.service.maglev.internal.common.health;

import java.io.IOException;
import java.net.ConnectException;
import java.net.PortUnreachableException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** One run of a check over the network. Use only on the prober's thread. */
abstract class Attempt {
    /** A part of an attempt that can fail it. */
    interface Step {
        void run() throws IOException;
    }

    /** The node could not start the attempt, so its result says nothing about the backend. */
    static final class NotRunException extends IOException {
        private static final long serialVersionUID = 1;

        NotRunException(String message, IOException cause) {
            super(message, cause);
        }
    }

    final Check check;
    final Conversation conversation;
    private final long deadlineNanos;
    private final CompletableFuture<CheckResult> result = new CompletableFuture<>();

    Attempt(Check check, Conversation conversation, long nowNanos) {
        this.check = check;
        this.conversation = conversation;
        deadlineNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(check.timeoutMillis());
    }

    abstract void start() throws IOException;

    /** Sends again what the backend has not acknowledged. Called regularly. */
    void retransmit() throws IOException {}

    /** Returns whether the backend has accepted the TCP connection. */
    abstract boolean isConnected();

    /** Releases the attempt's sockets without reporting a result. */
    abstract void close();

    final CompletableFuture<CheckResult> result() {
        return result;
    }

    /** Runs a step unless the attempt has ended. An exception fails only this attempt. */
    final void run(Step step) {
        if (result.isDone()) {
            return;
        }
        try {
            step.run();
        } catch (NotRunException e) {
            conversation.conclude(CheckResult.unavailable(String.valueOf(e.getMessage())));
        } catch (ConnectException | PortUnreachableException e) {
            conversation.conclude(CheckResult.REFUSED);
        } catch (IOException | RuntimeException e) {
            conversation.conclude(CheckResult.failed(e.getMessage() == null ? e.toString() : e.getMessage()));
        }
        CheckResult concluded = conversation.result();
        if (concluded != null) {
            close();
            result.complete(concluded);
        }
    }

    final long remainingNanos(long nowNanos) {
        return deadlineNanos - nowNanos;
    }

    final void timeOut() {
        String missing = isConnected() ? conversation.missing() : "no response";
        run(() -> conversation.conclude(CheckResult.failed(missing + " after " + check.timeoutMillis() + " ms")));
    }
}
