package carousel.service.sam.internal.host;

import carousel.common.process.Program;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;

/** Runs the supervisor's own helper programs. */
final class Programs {
    private Programs() {}

    /** Runs a program, and reports an interrupt as an {@link IOException}. */
    static Program.Result run(Program program, Duration timeout) throws IOException {
        try {
            return program.run(timeout);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the supervisor is stopping");
        }
    }

    /** Describes a failed run in one line. */
    static String failure(Program.Result result) {
        return result.timedOut()
                ? "no response in time"
                : result.output().lines().findFirst().orElse("exit status " + result.status());
    }
}
