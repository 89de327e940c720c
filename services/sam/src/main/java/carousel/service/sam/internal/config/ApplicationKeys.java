package carousel.service.sam.internal.config;

import carousel.api.sam.Application;
import carousel.api.sam.Health;
import carousel.api.sam.Recovery;
import carousel.api.sam.RestartRules;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The keys of {@code sam.application} and what they mean; also the form in which one supervisor hands an application to the next. */
public final class ApplicationKeys {
    private static final String NAME = "[a-zA-Z0-9][a-zA-Z0-9._-]{0,63}";
    private static final String ENVIRONMENT = "environment.";
    private static final String COMMAND_HEALTH = "command ";

    /** Waits for a line on standard input, then is the class that is named behind it; of carousel-sam-client. */
    private static final String STANDBY = "carousel.sam.Standby";

    /** Those by which programs are told something. */
    private static final List<String> SIGNALS =
            List.of("ABRT", "ALRM", "HUP", "INT", "KILL", "PWR", "QUIT", "TERM", "USR1", "USR2", "WINCH");

    private static final long DEFAULT_INTERVAL_MILLIS = 2000;
    private static final long MIN_INTERVAL_MILLIS = 100;
    private static final long MAX_MILLIS = 86_400_000;
    private static final int MAX_STATUS = 255;

    /** Puts a Java main class on a command line. */
    public interface JavaCommand {
        List<String> of(String mainClass, String classPath, List<String> options);
    }

    private final Map<String, String> keys;
    private final JavaCommand java;

    private ApplicationKeys(Map<String, String> keys, JavaCommand java) {
        this.keys = keys;
        this.java = java;
    }

    /**
     * Makes an application of its keys.
     *
     * @throws IllegalArgumentException when they do not fit, with the reason as a sentence without a stop
     */
    public static Application parse(Map<String, String> keys, JavaCommand java) {
        return new ApplicationKeys(keys, java).parse();
    }

    /** Whether an application can be called so. */
    public static boolean isName(String text) {
        return text.matches(NAME);
    }

    /** The keys that make this application. */
    public static SortedMap<String, String> of(Application application) {
        SortedMap<String, String> keys = new TreeMap<>();
        keys.put("name", application.name());
        keys.put("command", CommandLine.join(application.command()));
        Path workingDirectory = application.workingDirectory();
        if (workingDirectory != null) {
            keys.put("folder", workingDirectory.toString());
        }
        application.environment().forEach((name, value) -> keys.put(ENVIRONMENT + name, value));
        keys.put("health", text(application.health()));
        if (!(application.health() instanceof Health.Alive)) {
            keys.put("interval", Long.toString(application.intervalMillis()));
        }
        keys.put("start_timeout", Long.toString(application.startTimeoutMillis()));
        keys.put("recovery", application.recovery().name().toLowerCase(Locale.ROOT));
        keys.put("quorum", application.needsQuorum() ? "yes" : "no");
        keys.put("cmap", application.publishesKeys() ? "yes" : "no");
        keys.put("warn_signal", application.warningSignal());
        keys.put("stop_timeout", Long.toString(application.stopTimeoutMillis()));
        RestartRules restarts = application.restarts();
        keys.put("restart_pause", Long.toString(restarts.delayMillis()));
        keys.put("restart_longest_pause", Long.toString(restarts.maxDelayMillis()));
        keys.put("restart_settling", Long.toString(restarts.settlingMillis()));
        keys.put("restart_limit", Integer.toString(restarts.limit()));
        keys.put(
                "final_statuses",
                restarts.finalStatuses().stream().sorted().map(String::valueOf).collect(Collectors.joining(" ")));
        keys.put("spare", application.hasSpare() ? "yes" : "no");
        return keys;
    }

    private static String text(Health health) {
        if (health instanceof Health.Command command) {
            return COMMAND_HEALTH + CommandLine.join(command.commandLine());
        }
        if (health instanceof Health.Address address) {
            return address.uri().toString();
        }
        return health instanceof Health.Heartbeat ? "heartbeat" : "alive";
    }

    private Application parse() {
        keys.forEach((key, value) -> {
            if ((key + value).indexOf(0) >= 0) {
                throw new IllegalArgumentException(
                        "its " + key.split("=", 2)[0] + " has a zero byte, which no program can be given");
            }
        });
        String name = keys.getOrDefault("name", "");
        if (!isName(name)) {
            throw new IllegalArgumentException("its name is \"" + name
                    + "\", expected 1 to 64 letters, digits, dots, dashes and underscores, a letter or digit first");
        }
        Health health = health(keys.getOrDefault("health", "alive"));
        return new Application(
                name,
                command(),
                workingDirectory(),
                environment(),
                health,
                interval(health),
                number("start_timeout", 0, 0, MAX_MILLIS),
                Recovery.valueOf(
                        choice("recovery", "restart", "restart", "quit").toUpperCase(Locale.ROOT)),
                choice("quorum", "no", "yes", "no").equals("yes"),
                choice("cmap", "no", "yes", "no").equals("yes"),
                signal(),
                number("stop_timeout", Application.STOP_TIMEOUT_MILLIS, 1, MAX_MILLIS),
                restarts(),
                hasSpare());
    }

    private boolean hasSpare() {
        boolean hasSpare = choice("spare", "no", "yes", "no").equals("yes");
        if (hasSpare && keys.getOrDefault("recovery", "").equals("quit")) {
            throw new IllegalArgumentException("it has a spare, which recovery quit never uses");
        }
        return hasSpare;
    }

    private List<String> command() {
        String line = keys.get("command");
        String mainClass = keys.get("class");
        if ((line == null) == (mainClass == null)) {
            throw new IllegalArgumentException("it needs either a command or a class");
        }
        if (line == null) {
            boolean hasSpare = hasSpare();
            String program = String.valueOf(mainClass);
            List<String> arguments = new ArrayList<>(java.of(
                    hasSpare ? STANDBY : program,
                    keys.getOrDefault("class_path", ""),
                    CommandLine.split(keys.getOrDefault("java_options", ""))));
            if (hasSpare) {
                arguments.add(program);
            }
            arguments.addAll(CommandLine.split(keys.getOrDefault("arguments", "")));
            return arguments;
        }
        for (String key : List.of("class_path", "java_options", "arguments")) {
            if (keys.containsKey(key)) {
                throw new IllegalArgumentException("it has " + key + " without a class");
            }
        }
        List<String> arguments = CommandLine.split(line);
        if (arguments.isEmpty()) {
            throw new IllegalArgumentException("its command is empty");
        }
        return arguments;
    }

    private @Nullable Path workingDirectory() {
        String workingDirectory = keys.get("folder");
        if (workingDirectory == null) {
            return null;
        }
        if (!workingDirectory.startsWith("/")) {
            throw new IllegalArgumentException(
                    "its folder is " + workingDirectory + ", expected a path that begins with /");
        }
        return Path.of(workingDirectory);
    }

    private Map<String, String> environment() {
        SortedMap<String, String> environment = new TreeMap<>();
        keys.forEach((key, value) -> {
            if (key.startsWith(ENVIRONMENT)) {
                String name = key.substring(ENVIRONMENT.length());
                if (name.isEmpty() || name.contains("=")) {
                    throw new IllegalArgumentException("its environment has the name \""
                            + name.replaceAll("(?s)=.+", "=...") + "\", expected one character or more without =");
                }
                environment.put(name, value);
            }
        });
        return environment;
    }

    private static Health health(String text) {
        if (text.equals("alive")) {
            return new Health.Alive();
        }
        if (text.equals("heartbeat")) {
            return new Health.Heartbeat();
        }
        if (text.startsWith(COMMAND_HEALTH)) {
            List<String> arguments = CommandLine.split(text.substring(COMMAND_HEALTH.length()));
            if (!arguments.isEmpty()) {
                return new Health.Command(arguments);
            }
        }
        URI address = address(text);
        if (address != null) {
            return new Health.Address(address);
        }
        // Anything but a single word may be a URL or a command with a password.
        String shown = text.matches("[a-zA-Z]*") ? "\"" + text + "\"" : "invalid";
        throw new IllegalArgumentException("its health is " + shown
                + ", expected alive, heartbeat, command with a command behind it, or an address with http or https");
    }

    private static @Nullable URI address(String text) {
        try {
            URI address = new URI(text);
            return text.matches("https?://.*") && address.getHost() != null ? address : null;
        } catch (URISyntaxException e) {
            return null;
        }
    }

    private long interval(Health health) {
        if (!(health instanceof Health.Alive)) {
            return number("interval", DEFAULT_INTERVAL_MILLIS, MIN_INTERVAL_MILLIS, MAX_MILLIS);
        }
        if (keys.containsKey("interval")) {
            throw new IllegalArgumentException(
                    "an interval makes no sense where a process has only to be alive; set health, too");
        }
        return 0;
    }

    private String signal() {
        String signal = keys.getOrDefault("warn_signal", "TERM");
        if (!SIGNALS.contains(signal)) {
            throw new IllegalArgumentException(
                    "its warn_signal is " + signal + ", expected one of " + String.join(", ", SIGNALS));
        }
        return signal;
    }

    private RestartRules restarts() {
        RestartRules defaults = RestartRules.DEFAULT;
        Set<Integer> statuses = new TreeSet<>();
        for (String status : keys.getOrDefault("final_statuses", "").split("[ ,]+", -1)) {
            if (!status.isEmpty()) {
                statuses.add((int) number("final_statuses", status, 0, MAX_STATUS));
            }
        }
        long delayMillis = number("restart_pause", defaults.delayMillis(), 0, MAX_MILLIS);
        return new RestartRules(
                delayMillis,
                number(
                        "restart_longest_pause",
                        Math.max(delayMillis, defaults.maxDelayMillis()),
                        delayMillis,
                        MAX_MILLIS),
                number("restart_settling", defaults.settlingMillis(), 0, MAX_MILLIS),
                (int) number("restart_limit", defaults.limit(), 0, Integer.MAX_VALUE),
                statuses);
    }

    private String choice(String key, String defaults, String... allowed) {
        String value = keys.getOrDefault(key, defaults);
        if (!Arrays.asList(allowed).contains(value)) {
            throw new IllegalArgumentException(
                    "its " + key + " is " + value + ", expected " + String.join(" or ", allowed));
        }
        return value;
    }

    private long number(String key, long defaults, long min, long max) {
        String value = keys.get(key);
        return value == null ? defaults : number(key, value, min, max);
    }

    private static long number(String key, String value, long min, long max) {
        long number = value.matches("[0-9]{1,18}") ? Long.parseLong(value) : -1;
        if (number < min || number > max) {
            throw new IllegalArgumentException(
                    "its " + key + " is " + value + ", expected a number from " + min + " to " + max);
        }
        return number;
    }
}
