package carousel.service.sam.internal.host;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A directory of the cgroup v2 file system (cgroups(7)). A cgroup that does not exist reads as empty. */
record Cgroup(Path directory) {
    private static final List<String> CONTROLLERS = List.of("memory", "pids");

    String name() {
        return String.valueOf(directory.getFileName());
    }

    Cgroup child(String name) {
        return new Cgroup(directory.resolve(name));
    }

    Cgroup create() throws IOException {
        Files.createDirectories(directory);
        return this;
    }

    List<Cgroup> children() {
        File[] directories = directory.toFile().listFiles(File::isDirectory);
        return directories == null
                ? List.of()
                : Stream.of(directories).map(file -> new Cgroup(file.toPath())).toList();
    }

    boolean has(String file) {
        return Files.exists(directory.resolve(file));
    }

    List<String> read(String file) {
        try {
            return Files.readAllLines(directory.resolve(file));
        } catch (IOException e) {
            return List.of();
        }
    }

    void write(String file, Object value) throws IOException {
        try {
            Files.writeString(directory.resolve(file), value + "\n", StandardOpenOption.WRITE);
        } catch (IOException e) {
            throw new IOException("cannot write " + value + " to " + directory.resolve(file) + " (" + e + ")", e);
        }
    }

    /** Returns a number from a file of keys and values, such as {@code memory.events}, or 0. */
    long count(String file, String key) {
        return read(file).stream()
                .filter(line -> line.startsWith(key + " "))
                .mapToLong(line -> Long.parseLong(line.substring(key.length() + 1)))
                .sum();
    }

    /** Passes the available controllers on to the children. Except in the root, this cgroup must have no process. */
    void enableControllers() throws IOException {
        List<String> available =
                List.of(String.join(" ", read("cgroup.controllers")).split(" ", -1));
        List<String> changes = CONTROLLERS.stream()
                .filter(available::contains)
                .map(controller -> "+" + controller)
                .toList();
        if (!changes.isEmpty()) {
            write("cgroup.subtree_control", String.join(" ", changes));
        }
    }

    /** Returns the processes of this cgroup, without those of its descendants. */
    List<Long> ownProcesses() {
        return read("cgroup.procs").stream().map(Long::valueOf).toList();
    }

    List<Long> allProcesses() {
        List<Long> all = new ArrayList<>(ownProcesses());
        children().forEach(child -> all.addAll(child.allProcesses()));
        return all;
    }

    /** Sends SIGKILL to all processes. Returns their number. */
    int kill() {
        if (count("cgroup.events", "populated") == 0) {
            return 0;
        }
        List<Long> processes = allProcesses();
        try {
            write("cgroup.kill", 1);
        } catch (IOException e) { // the file exists since Linux 5.14
            processes.forEach(pid -> ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly));
        }
        return Math.max(1, processes.size());
    }

    /** Removes this cgroup and its descendants, except those that have processes. Returns whether it is gone. */
    boolean remove() {
        children().forEach(Cgroup::remove);
        return directory.toFile().delete() || !Files.exists(directory);
    }
}
