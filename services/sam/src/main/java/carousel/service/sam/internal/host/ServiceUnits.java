package carousel.service.sam.internal.host;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Tells from the properties of a service whether its empty cgroup shows that it has stopped. */
final class ServiceUnits {
    private static final Pattern CONTAINER_CLIENT = Pattern.compile(
            "(^|[\\s/=])(docker|podman|nerdctl|ctr)(-compose|-remote)?\\s(.*\\s)?(run|start|up|play|attach|wait)(\\s|$)");
    private static final Pattern KEEPS_CGROUP = Pattern.compile("--cgroups[= ](split|disabled)");

    private ServiceUnits() {}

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
