package carousel.service.mon.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;

/** How the {@link WatchdogKeeper} escapes the kill of the node's cgroup. */
enum KeeperScope {
    /** The host does not run systemd. */
    NOT_NEEDED,
    /** The keeper gets a scope unit, which a shutdown does not stop. */
    OWN,
    /** The node is not root, so its keeper survives neither a stop of the node's unit nor a shutdown. */
    NOT_PERMITTED;

    static KeeperScope ofThisProcess() {
        if (!Files.isDirectory(Path.of("/run/systemd/system"))) {
            return NOT_NEEDED;
        }
        try {
            return Files.readString(Path.of("/proc/self/status")).contains("\nUid:\t0\t") ? OWN : NOT_PERMITTED;
        } catch (IOException e) {
            return OWN; // systemd-run reports it if that is wrong
        }
    }

    List<String> commandPrefix() {
        if (this != OWN) {
            return List.of();
        }
        return List.of(
                "systemd-run",
                "--scope",
                "--quiet",
                "--collect",
                "--no-ask-password",
                "--unit=carousel-watchdog-" + UUID.randomUUID().toString().substring(0, 8),
                "--description=Carousel: keeper of the watchdog",
                "--property=DefaultDependencies=no");
    }

    /**
     * Returns whether a keeper is back in the node's cgroup. The supervisor moves all processes of that cgroup once,
     * and can catch a keeper that is just leaving it. May block.
     */
    boolean wasLeftBy(long pid) {
        try {
            return this == OWN
                    && Files.readAllLines(Path.of("/proc/" + pid + "/cgroup")).stream()
                            .filter(line -> line.matches("0::/.+"))
                            .anyMatch(Files.readAllLines(Path.of("/proc/self/cgroup"))::contains);
        } catch (IOException e) {
            return true;
        }
    }
}
