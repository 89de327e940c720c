package carousel.service.sam.internal.host;

import carousel.api.sam.Application;
import carousel.text.process.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Calls {@code unit.sh}. Its process stands for a systemd unit, so that the supervisor and the guard can treat the unit
 * like any other instance. Thread-safe; the methods block.
 *
 * @param script the unpacked script
 * @param directory holds the files of the units; only root may open the locks in it
 */
record UnitScript(Path script, Path directory) {
    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(30);
    private static final int STRAY_STATUS = 10;

    private List<String> command(String action, Application application) throws IOException {
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(directory.resolveSibling(""));
            Files.createDirectories(
                    directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        }
        return new ArrayList<>(List.of("sh", script.toString(), action, application.unit(), directory.toString()));
    }

    /** Returns the command of an instance. */
    List<String> instanceCommand(Application application) throws IOException {
        List<String> command = new ArrayList<>(Systemd.inOwnScope("instance", application.name()));
        command.addAll(command("run", application));
        return command;
    }

    /** Returns whether the unit has become active since the current instance started it. */
    boolean isReady(Application application, long guardId) throws IOException {
        try {
            return Files.readString(directory.resolve(application.unit() + ".ready"))
                    .equals(guardId + "\n");
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    /** Kills the unit unless it has stopped. Returns whether all its processes are gone. */
    boolean kill(Application application) throws IOException {
        return Programs.run(Program.of(command("kill", application)), KILL_TIMEOUT)
                .succeeded();
    }

    /** Stops the unit if it runs without an instance. Returns whether it did. */
    boolean stopStray(Application application) throws IOException {
        List<String> command = command("stray", application);
        command.add(Long.toString(application.stopTimeoutMillis() / 100));
        Program.Result result =
                Programs.run(Program.of(command), KILL_TIMEOUT.plusMillis(2 * application.stopTimeoutMillis()));
        if (!result.succeeded() && result.status() != STRAY_STATUS) {
            throw new IOException(Programs.failure(result));
        }
        return result.status() == STRAY_STATUS;
    }
}
