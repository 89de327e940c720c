package carousel.service.sam.internal.host;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds what a service holds outside its cgroup, so that an empty cgroup does not show that it has stopped. */
final class ServiceUnits {
    private static final Pattern CONTAINER_CLIENT =
            Pattern.compile("(^|[\\s/=])(docker|podman|nerdctl|ctr)(-compose|-remote)?\\s"
                    // After "exec", the word "wait" is an argument of a program in the container.
                    + "((.*\\s)?(run|start|up|play|attach)|(?!(container |compose )?exec\\s)(.*\\s)?wait)(\\s|$)");
    private static final Pattern KEEPS_CGROUP = Pattern.compile("--cgroups[= ](split|disabled)");
    private static final Pattern LOGIN = Pattern.compile("(^|[\\s=]|bin/)(su\\s|runuser\\s(.*\\s)?(-|-l|--login)\\s)");
    private static final Pattern DEVICE_MOUNT =
            Pattern.compile("(^|[\\s/=])mount\\s(.*\\s)?(/dev/(?!shm)|(PART)?(UUID|LABEL)=)");
    private static final Pattern PROGRAM = Pattern.compile("\\{ path=(/\\S+) ;");
    private static final int MAX_SCRIPT_BYTES = 64 * 1024;

    private ServiceUnits() {}

    /** Like {@link #startsOutsideContainer}, but also reads a script, so that a host without an instance sees it. */
    static boolean mayStartOutsideContainer(Map<String, String> properties) {
        return commandsAndScripts(properties, "ExecStart").anyMatch(ServiceUnits::isOutsideContainer);
    }

    /** Returns whether a command, or the script that it runs, creates a container in another cgroup. */
    static boolean mayStartOutsideContainer(List<String> command) {
        return Stream.concat(
                        Stream.of(String.join(" ", command)),
                        command.stream().limit(2).flatMap(ServiceUnits::script))
                .anyMatch(ServiceUnits::isOutsideContainer);
    }

    /** Returns whether processes move to a login session's cgroup, where neither systemd nor the node stops them all. */
    static boolean leavesForSession(Map<String, String> properties) {
        boolean isUntracked = "forking".equals(properties.get("Type"))
                && commands(properties, "ExecStop").allMatch(command -> command.contains(UnitDropIns.WAITING_COMMAND));
        return !properties.getOrDefault("PAMName", "").isEmpty()
                || (isUntracked && commandsAndScripts(properties, "ExecStart").anyMatch(LOGIN.asPredicate()));
    }

    /** Returns whether a command of the start mounts a block device. */
    static boolean mountsDevice(Map<String, String> properties) {
        return Stream.of("ExecStartPre", "ExecStart")
                .flatMap(key -> commandsAndScripts(properties, key))
                .anyMatch(DEVICE_MOUNT.asPredicate());
    }

    private static Stream<String> commandsAndScripts(Map<String, String> properties, String key) {
        return commands(properties, key)
                .flatMap(command -> Stream.concat(
                        Stream.of(command),
                        PROGRAM.matcher(command).results().limit(1).flatMap(program -> script(program.group(1)))));
    }

    /** Returns the lines of a script without its comments, or nothing for any other file. */
    private static Stream<String> script(String file) {
        if (!file.startsWith("/") || !new File(file).isFile()) {
            return Stream.empty();
        }
        try (InputStream in = new FileInputStream(file)) {
            String text = new String(in.readNBytes(MAX_SCRIPT_BYTES), StandardCharsets.ISO_8859_1);
            return text.startsWith("#!")
                    ? text.replace("\\\n", " ")
                            .lines()
                            .filter(line -> !line.strip().startsWith("#"))
                    : Stream.empty();
        } catch (IOException e) {
            return Stream.empty(); // the start reports it
        }
    }

    /** Returns whether the service's start creates a container in another cgroup. */
    static boolean startsOutsideContainer(Map<String, String> properties) {
        return commands(properties, "ExecStart").anyMatch(ServiceUnits::isOutsideContainer);
    }

    private static boolean isOutsideContainer(String command) {
        return CONTAINER_CLIENT.matcher(command).find()
                && !KEEPS_CGROUP.matcher(command).find();
    }

    /** Returns whether the running service has such a container. This also finds one that a script has started. */
    static boolean runsOutsideContainer(Map<String, String> properties) {
        String cgroup = properties.getOrDefault("ControlGroup", "");
        String mainId = properties.getOrDefault("MainPID", "0");
        return !mainId.equals("0")
                && ProcessHandle.of(Long.parseLong(mainId)).stream()
                        .flatMap(main -> Stream.concat(Stream.of(main), main.descendants()))
                        .anyMatch(process -> isOutsideContainer(process, cgroup));
    }

    private static boolean isOutsideContainer(ProcessHandle process, String cgroup) {
        String name = read(process, "comm").strip();
        if (name.equals("conmon")) {
            return process.children()
                    .map(child -> read(child, "cgroup"))
                    .anyMatch(groups -> !groups.isEmpty() && !groups.contains(":" + cgroup));
        }
        // Reading the arguments of any process could wait for a disk.
        return CONTAINER_CLIENT.matcher(name + " run").find()
                && isOutsideContainer(read(process, "cmdline").replace('\0', ' '));
    }

    private static String read(ProcessHandle process, String file) {
        try {
            return Files.readString(Path.of("/proc", Long.toString(process.pid()), file), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return ""; // the process has exited
        }
    }

    /** Returns whether {@code evidence.sh} can find the service held after all its processes have been killed. */
    static boolean needsStopCommands(Map<String, String> properties) {
        String type = properties.getOrDefault("Type", "");
        Stream<String> stops = commands(properties, "ExecStop")
                .filter(command -> !type.matches("forking|notify.*|dbus") && !command.contains("MAINPID"));
        return type.equals("oneshot")
                || startsOutsideContainer(properties)
                || Stream.concat(stops, commands(properties, "ExecStopPost"))
                        .anyMatch(command -> !command.contains(" ; ignore_errors=yes ; "));
    }

    private static Stream<String> commands(Map<String, String> properties, String key) {
        return properties.getOrDefault(key, "").lines();
    }
}
