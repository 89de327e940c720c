package carousel.os.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the process to the root control group. With CONFIG_RT_GROUP_SCHED, other groups have no real-time budget by
 * default, so their processes cannot use real-time scheduling (corosync.conf(5), {@code move_to_root_cgroup}).
 */
final class RootCgroup {
    private static final Logger LOGGER = LoggerFactory.getLogger("MAIN");

    /** The system property with the directory of the group that the process has left. SAM starts applications there. */
    static final String ORIGIN_PROPERTY = "carousel.cgroup.origin";

    private final Path files;
    private final Path memberships;

    /** @param files the mount point of the cgroup file system, usually {@code /sys/fs/cgroup} */
    RootCgroup(Path files) {
        this(files, Path.of("/proc/self/cgroup"));
    }

    RootCgroup(Path files, Path memberships) {
        this.files = files;
        this.memberships = memberships;
    }

    /**
     * Moves this process and all its threads.
     *
     * @return false if the system has no root group that is relevant to real-time scheduling
     * @throws IOException if the kernel rejects the move
     */
    boolean enter() throws IOException {
        Path members = files.resolve("cgroup.procs");
        int version = 2;
        if (Files.exists(files.resolve("cpu/cpu.rt_runtime_us"))) {
            members = files.resolve("cpu/cgroup.procs"); // unlike "tasks", this moves all threads
            version = 1;
        } else if (!Files.exists(members)) {
            LOGGER.debug("cpu.rt_runtime_us or cgroup.procs doesn't exist -> system without cgroup or with disabled"
                    + " CONFIG_RT_GROUP_SCHED");
            return false;
        }
        LOGGER.debug("Moving main pid to cgroup v{} root cgroup", version);
        String origin = currentGroup(version);
        Files.writeString(members, ProcessHandle.current().pid() + "\n", StandardOpenOption.WRITE);
        if (!origin.isEmpty()) {
            System.setProperty(ORIGIN_PROPERTY, members.resolveSibling(origin).toString());
            LOGGER.warn(
                    "The node has moved from the cgroup /{} to the root cgroup for real-time scheduling. The limits of"
                            + " that cgroup now apply only to supervised applications. To stay in it, set"
                            + " system.move_to_root_cgroup to no.",
                    origin);
        }
        return true;
    }

    /** Returns the process's group without the leading slash, or an empty string for the root group. */
    private String currentGroup(int version) throws IOException {
        for (String line : Files.readAllLines(memberships)) {
            String[] fields = line.split(":", 3);
            boolean isRelevant = version == 2
                    ? fields[0].equals("0")
                    : List.of(fields[1].split(",", -1)).contains("cpu");
            if (isRelevant) {
                return fields[2].substring(1);
            }
        }
        return "";
    }
}
