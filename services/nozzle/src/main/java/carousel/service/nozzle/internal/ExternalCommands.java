package carousel.service.nozzle.internal;

import java.io.IOException;
import java.util.List;

/** Runs external commands and waits for them to exit. */
@FunctionalInterface
interface ExternalCommands {
    /** Throws an exception with the command's output if its exit status is not 0. */
    void run(List<String> command) throws IOException;
}
