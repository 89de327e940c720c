package carousel.os.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the process to the root control group. With CONFIG_RT_GROUP_SCHED, other groups have no real-time budget by
 * default, so their processes cannot use real-time scheduling (corosync.conf(5), {@code move_to_root_cgroup}).
 */
final class RootCgroup {
    private static final Logger LOGGER = LoggerFactory.getLogger("MAIN");

    private final Path files;

    /** @param files the mount point of the cgroup file system, usually {@code /sys/fs/cgroup} */
    RootCgroup(Path files) {
        this.files = files;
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
        Files.writeString(members, ProcessHandle.current().pid() + "\n", StandardOpenOption.WRITE);
        return true;
    }
}
