package carousel.shell.internal.log;

import carousel.api.cmap.Cmap;
import carousel.api.cmap.CmapMap;
import carousel.api.cmap.CmapValue;
import carousel.shell.internal.command.Builtin;
import carousel.shell.internal.command.Invocation;
import carousel.shell.internal.command.Responses;
import carousel.shell.internal.command.Services;
import carousel.text.TextTable;
import carousel.text.command.CommandFailure;
import carousel.text.command.CommandLine;
import carousel.text.command.ToolOutput;
import carousel.text.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The commands {@code log:get} and {@code log:set}. They use the cmap keys of the section {@code logging}. */
public record LogLevels(Services services) {
    public static final List<String> LEVELS =
            List.of("error", "warning", "notice", "info", "debug", "trace", "default");
    public static final List<String> SUBSYSTEMS = List.of(
            "ADMIN",
            "CFG",
            "CLUSTER",
            "CMAP",
            "CONSOLE",
            "CPG",
            "JETTY",
            "KNET",
            "MAGLEV",
            "MAIN",
            "METRICS",
            "MON",
            "NETTY",
            "NOTIFY",
            "OSGI",
            "QB",
            "QUORUM",
            "SAM",
            "SATELLITE",
            "SERV",
            "SYNC",
            "TOTEM",
            "VOTEQ",
            "WD",
            "YKD");

    private static final String ROOT = "ROOT";
    private static final String COMMON_PREFIX = "logging.";
    private static final String SUBSYSTEM_PREFIX = "logging.logger_subsys.";
    private static final String DEBUG = "debug";
    private static final String FILE_PRIORITY = "logfile_priority";
    private static final String SYSLOG_PRIORITY = "syslog_priority";

    private static final String GET = """
            Shows the log levels.

            Usage:
              log:get [SUBSYSTEM]

            ROOT stands for all subsystems without a level of their own.

            Options:
              --json  Print JSON.

            Examples:
              log:get KNET""";

    private static final String SET = """
            Sets the log level of this node, until the next reload or restart.

            Usage:
              log:set LEVEL [SUBSYSTEM]

            LEVEL is error, warning, notice, info, debug or trace. "default" removes the subsystem's own level.
            carousel.log and log:tail always have the lines of level info and above.

            Examples:
              log:set debug KNET
              log:set default KNET
              log:set info""";

    private record Levels(String subsystem, String level, String syslogLevel) {}

    public List<Builtin> builtins() {
        return List.of(new Builtin("log:get", GET, this::get), new Builtin("log:set", SET, this::set));
    }

    /** Returns a level's name. It also accepts Karaf's spelling, such as {@code WARN}. */
    static String parse(CommandLine line, String text, List<String> allowed) throws CommandFailure {
        String level = text.equalsIgnoreCase("warn") ? "warning" : text.toLowerCase(Locale.ROOT);
        if (!allowed.contains(level)) {
            throw line.usageError("invalid level \"" + text + "\", expected " + String.join("|", allowed));
        }
        return level;
    }

    private String get(Invocation call) throws CommandFailure, InterruptedException {
        Map<String, CmapValue> keys = keys();
        Stream<String> configured = keys.keySet().stream()
                .filter(key -> key.startsWith(SUBSYSTEM_PREFIX))
                .map(key -> key.substring(SUBSYSTEM_PREFIX.length()).split("\\.", 2)[0]);
        List<String> names = call.operands().isEmpty()
                ? Stream.concat(Stream.of(ROOT), configured).distinct().toList()
                : List.of(subsystem(call, 0));
        TextTable table = new TextTable("SUBSYSTEM", "LEVEL", "SYSLOG_LEVEL");
        List<Levels> levels = new ArrayList<>();
        for (String name : names) {
            String file = level(keys, name, FILE_PRIORITY);
            String syslog = level(keys, name, SYSLOG_PRIORITY);
            table.row(name, file, syslog);
            levels.add(new Levels(name, file, syslog));
        }
        return call.line().isJson() ? Json.text(Map.of("levels", levels)) : table.toString();
    }

    private static String level(Map<String, CmapValue> keys, String subsystem, String priorityKey) {
        return switch (setting(keys, subsystem, DEBUG, "off")) {
            case "on" -> "debug";
            case "trace" -> "trace";
            default -> setting(keys, subsystem, priorityKey, "info");
        };
    }

    private static String setting(Map<String, CmapValue> keys, String subsystem, String key, String defaultValue) {
        return Objects.toString(
                keys.get(prefix(subsystem) + key), Objects.toString(keys.get(COMMON_PREFIX + key), defaultValue));
    }

    private @Nullable Object set(Invocation call) throws CommandFailure, InterruptedException {
        String level = parse(call.line(), call.operand(0), LEVELS);
        String subsystem = subsystem(call, 1);
        String prefix = prefix(subsystem);
        switch (level) {
            case "default" -> {
                for (String key : List.of(DEBUG, FILE_PRIORITY, SYSLOG_PRIORITY)) {
                    if (keys().containsKey(prefix + key)) {
                        Responses.await(cmap().delete(CmapMap.ICMAP, prefix + key), Responses.NO_RESPONSE);
                    }
                }
            }
            case "debug" -> put(prefix + DEBUG, "on");
            case "trace" -> put(prefix + DEBUG, "trace");
            default -> {
                put(prefix + FILE_PRIORITY, level);
                put(prefix + SYSLOG_PRIORITY, level);
                put(prefix + DEBUG, "off");
            }
        }
        if (!subsystem.equals(ROOT) && !SUBSYSTEMS.contains(subsystem)) {
            ToolOutput.ofCommand()
                    .error(subsystem
                            + " is not a subsystem of the node. The level applies if a bundle logs under that name.");
        }
        return null;
    }

    /** A logger that is named after a class uses the simple name of the class as its subsystem. */
    private static String subsystem(Invocation call, int operand) throws CommandFailure {
        String given = call.optionalOperand(operand).orElse(ROOT);
        String name = given.substring(given.lastIndexOf('.') + 1);
        if (!name.matches("[\\w-]{1,63}")) {
            throw call.line().usageError("invalid subsystem \"" + given + "\"");
        }
        String upperCase = name.toUpperCase(Locale.ROOT);
        return upperCase.equals(ROOT) || SUBSYSTEMS.contains(upperCase) ? upperCase : name;
    }

    private static String prefix(String subsystem) {
        return subsystem.equals(ROOT) ? COMMON_PREFIX : SUBSYSTEM_PREFIX + subsystem + ".";
    }

    private Map<String, CmapValue> keys() throws CommandFailure, InterruptedException {
        return Responses.await(cmap().entries(CmapMap.ICMAP, COMMON_PREFIX), Responses.NO_RESPONSE);
    }

    private void put(String key, String value) throws CommandFailure, InterruptedException {
        Responses.await(cmap().set(CmapMap.ICMAP, key, CmapValue.of(value)), Responses.NO_RESPONSE);
    }

    private Cmap cmap() throws CommandFailure, InterruptedException {
        Cmap cmap = services.require(Cmap.class, "carousel.service.cmap");
        // A satellite's cmap would show and change the levels of its parent.
        if (!Responses.await(cmap.entries(CmapMap.ICMAP, "runtime.satellite."), Responses.NO_RESPONSE)
                .isEmpty()) {
            throw new CommandFailure(
                    "A satellite takes its log levels only from the section \"logging\" of its corosync.conf."
                            + " To change them, edit that file and run \"reload\".");
        }
        return cmap;
    }
}
