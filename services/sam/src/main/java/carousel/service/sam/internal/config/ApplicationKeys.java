package carousel.service.sam.internal.config;

import carousel.api.sam.Application;
import carousel.api.sam.Health;
import carousel.api.sam.Recovery;
import carousel.api.sam.RestartRules;
import carousel.api.sam.Risk;
import carousel.common.process.CommandArguments;
import carousel.text.value.ValueReader;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Converts between the keys of a {@code sam.application} section and an {@link Application}. */
public final class ApplicationKeys {
    private static final String NAME = "[a-zA-Z0-9][a-zA-Z0-9._-]{0,63}";
    private static final String ENVIRONMENT = SamKeys.ENVIRONMENT.prefix();
    private static final String COMMAND_HEALTH = "command ";

    /** The class in carousel-sam-client that waits for a line on standard input and then runs the real main class. */
    private static final String STANDBY = "carousel.sam.Standby";

    /** The signals that are allowed as {@code warn_signal}. */
    private static final List<String> SIGNALS =
            List.of("ABRT", "ALRM", "HUP", "INT", "KILL", "PWR", "QUIT", "TERM", "USR1", "USR2", "WINCH");

    private static final Pattern SIGNAL = Pattern.compile(String.join("|", SIGNALS));
    private static final Pattern RECOVERY = Pattern.compile("restart|quit");

    private static final int MAX_STATUS = 255;

    /** Builds the command line for a Java main class. */
    public interface JavaCommand {
        List<String> of(String mainClass, String classPath, List<String> options);
    }

    /** The successor of each removed key. */
    public static final Map<String, String> SUCCESSORS = Map.of(
            "folder", SamKeys.WORKING_DIR.name(),
            "restart_pause", SamKeys.RESTART_DELAY.name(),
            "restart_longest_pause", SamKeys.RESTART_MAX_DELAY.name());

    private final Map<String, String> keys;
    private final ValueReader<IllegalArgumentException> values;
    private final JavaCommand java;

    private ApplicationKeys(Map<String, String> keys, JavaCommand java) {
        this.keys = keys;
        this.java = java;
        values = new ValueReader<>(keys, ValueReader.Source.SECTION, (key, value, expected) -> {
            throw new IllegalArgumentException("its " + key + " is " + value + ", expected " + expected);
        });
    }

    /**
     * Parses the keys of one application.
     *
     * @throws IllegalArgumentException if they are invalid; the message has no final period
     */
    public static Application parse(Map<String, String> keys, JavaCommand java) {
        return new ApplicationKeys(keys, java).parse();
    }

    public static boolean isName(String text) {
        return text.matches(NAME);
    }

    /** Returns the keys that {@link #parse} turns into this application. */
    public static SortedMap<String, String> of(Application application) {
        SortedMap<String, String> keys = new TreeMap<>();
        keys.put("name", application.name());
        if (!application.unit().isEmpty()) {
            keys.put("unit", application.unit());
        }
        if (application.unit().isEmpty() || !application.command().isEmpty()) {
            keys.put("command", CommandArguments.join(application.command()));
        }
        if (application.allowsMountWithoutWatchdog()) {
            keys.put(SamKeys.MOUNT_WITHOUT_WATCHDOG.name(), "yes");
        }
        if (application.fall() != Application.DEFAULT_FALL) {
            keys.put(SamKeys.FALL.name(), Integer.toString(application.fall()));
        }
        if (application.diskTimeoutMillis() != Application.DEFAULT_DISK_TIMEOUT_MILLIS) {
            keys.put(SamKeys.DISK_TIMEOUT.name(), Long.toString(application.diskTimeoutMillis()));
        }
        if (application.reservesDisks()) {
            keys.put(SamKeys.DISK_RESERVATION.name(), "yes");
        }
        LimitKeys.write(application.limits(), keys);
        Path workingDirectory = application.workingDirectory();
        if (workingDirectory != null) {
            keys.put("working_dir", workingDirectory.toString());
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
        if (application.stopTimeoutMillis() != Application.STOP_TIMEOUT_OF_UNITS) {
            keys.put("stop_timeout", Long.toString(application.stopTimeoutMillis()));
        }
        RestartRules restarts = application.restarts();
        keys.put("restart_delay", Long.toString(restarts.delayMillis()));
        keys.put("restart_max_delay", Long.toString(restarts.maxDelayMillis()));
        keys.put("restart_settling", Long.toString(restarts.settlingMillis()));
        keys.put("restart_limit", Integer.toString(restarts.limit()));
        keys.put(
                "final_statuses",
                restarts.finalStatuses().stream().sorted().map(String::valueOf).collect(Collectors.joining(" ")));
        keys.put("spare", application.hasSpare() ? "yes" : "no");
        if (!application.user().isEmpty()) {
            keys.put("user", application.user());
        }
        if (!application.group().isEmpty()) {
            keys.put("group", application.group());
        }
        if (application.isSingleton() || application.acceptedRisks().contains(Risk.MOUNT_ON_EVERY_NODE)) {
            keys.put("singleton", application.isSingleton() ? "yes" : "no");
        }
        List<String> risks = listedRisks()
                .filter(application.acceptedRisks()::contains)
                .map(Risk::label)
                .toList();
        if (!risks.isEmpty()) {
            keys.put(SamKeys.ACCEPT_RISKS.name(), String.join(" ", risks));
        }
        return keys;
    }

    private static String text(Health health) {
        if (health instanceof Health.Command command) {
            return COMMAND_HEALTH + CommandArguments.join(command.commandLine());
        }
        if (health instanceof Health.Address address) {
            return address.uri().toString();
        }
        return health instanceof Health.Heartbeat ? "heartbeat" : "alive";
    }

    private Application parse() {
        keys.forEach((key, value) -> {
            if ((key + value).indexOf(0) >= 0) {
                throw new IllegalArgumentException("its " + key.split("=", 2)[0]
                        + " contains a NUL character, which cannot be passed to a program");
            }
        });
        MisspeltKeys.reject(keys.keySet());
        String name = SamKeys.NAME.valueIn(keys);
        if (!isName(name)) {
            throw new IllegalArgumentException("its name is \"" + name
                    + "\", expected 1 to 64 letters, digits, dots, dashes and underscores,"
                    + " starting with a letter or digit");
        }
        Health health = health(SamKeys.HEALTH.valueIn(keys));
        Application application = new Application(
                name,
                command(),
                workingDirectory(),
                environment(),
                health,
                interval(health),
                values.longNumber(SamKeys.START_TIMEOUT),
                recovery(),
                values.flag(SamKeys.QUORUM) && !isSingleton(), // for a singleton, losing quorum is not a failure
                values.flag(SamKeys.CMAP),
                signal(),
                stopTimeoutMillis(),
                restarts(),
                hasSpare(),
                account(SamKeys.USER.name()),
                account(SamKeys.GROUP.name()),
                isSingleton(),
                UnitKeys.normalise(SamKeys.UNIT.valueIn(keys)),
                LimitKeys.read(values),
                values.flag(SamKeys.MOUNT_WITHOUT_WATCHDOG),
                fall(health),
                values.longNumber(SamKeys.DISK_TIMEOUT),
                values.flag(SamKeys.DISK_RESERVATION),
                acceptedRisks());
        if (application.reservesDisks() && !(application.isSingleton() && keys.containsKey("unit"))) {
            throw new IllegalArgumentException("the key disk_reservation requires the key unit and \"singleton: yes\"");
        }
        if (keys.containsKey("unit")) {
            UnitKeys.check(application);
        } else if (application.allowsMountWithoutWatchdog()) {
            throw new IllegalArgumentException("the key mount_without_watchdog requires the key unit");
        } else if (keys.containsKey(SamKeys.DISK_TIMEOUT.name())) {
            throw new IllegalArgumentException("the key disk_timeout requires the key unit");
        }
        return application;
    }

    private Recovery recovery() {
        return Recovery.valueOf(
                values.text(SamKeys.RECOVERY, RECOVERY, "restart or quit").toUpperCase(Locale.ROOT));
    }

    private long stopTimeoutMillis() {
        return values.has(SamKeys.STOP_TIMEOUT)
                ? values.longNumber(SamKeys.STOP_TIMEOUT)
                : Application.STOP_TIMEOUT_OF_UNITS;
    }

    /** Returns the values of {@code accept_risks}. The other risk has the key {@code singleton}. */
    private static Stream<Risk> listedRisks() {
        return Stream.of(Risk.values()).filter(risk -> risk != Risk.MOUNT_ON_EVERY_NODE);
    }

    private Set<Risk> acceptedRisks() {
        Set<Risk> risks = EnumSet.noneOf(Risk.class);
        for (String label : values.list(SamKeys.ACCEPT_RISKS)) {
            risks.add(listedRisks()
                    .filter(risk -> risk.label().equalsIgnoreCase(label))
                    .findAny()
                    .orElseThrow(() -> new IllegalArgumentException("its accept_risks has \"" + label
                            + "\", expected any of "
                            + listedRisks().map(Risk::label).collect(Collectors.joining(", ")))));
        }
        if (values.has(SamKeys.UNIT) && values.has(SamKeys.SINGLETON) && !isSingleton()) {
            risks.add(Risk.MOUNT_ON_EVERY_NODE);
        }
        return Set.copyOf(risks);
    }

    private String account(String key) {
        String value = keys.get(key);
        if (value == null) {
            return "";
        }
        if (!value.matches("[a-zA-Z0-9_][a-zA-Z0-9_.@$-]{0,255}")) {
            throw new IllegalArgumentException("its " + key + " is \"" + value + "\", expected a name or a numeric id");
        }
        if (!keys.containsKey("user")) {
            throw new IllegalArgumentException("the key group requires the key user");
        }
        return value;
    }

    private boolean isSingleton() {
        boolean isSingleton = values.flag(SamKeys.SINGLETON);
        if (isSingleton && values.flag(SamKeys.SPARE)) {
            throw new IllegalArgumentException(
                    "a singleton cannot have a spare, which would start without a fencing token; remove spare");
        }
        return isSingleton;
    }

    private boolean hasSpare() {
        boolean hasSpare = values.flag(SamKeys.SPARE);
        if (hasSpare && recovery() == Recovery.QUIT) {
            throw new IllegalArgumentException("spare: yes has no effect with recovery: quit; remove one of them");
        }
        return hasSpare;
    }

    private List<String> command() {
        String line = keys.get(SamKeys.COMMAND.name());
        String mainClass = keys.get(SamKeys.CLASS.name());
        if (Stream.of("command", "class", "unit").filter(keys::containsKey).count() != 1) {
            throw new IllegalArgumentException("exactly one of the keys command, class and unit must be set");
        }
        if (mainClass != null) {
            boolean hasSpare = hasSpare();
            List<String> arguments = new ArrayList<>(java.of(
                    hasSpare ? STANDBY : mainClass,
                    SamKeys.CLASS_PATH.valueIn(keys),
                    CommandArguments.split(SamKeys.JAVA_OPTIONS.valueIn(keys))));
            if (hasSpare) {
                arguments.add(mainClass);
            }
            arguments.addAll(CommandArguments.split(SamKeys.ARGUMENTS.valueIn(keys)));
            return List.copyOf(arguments);
        }
        for (String key : List.of("class_path", "java_options", "arguments")) {
            if (keys.containsKey(key)) {
                throw new IllegalArgumentException("the key " + key + " requires the key class");
            }
        }
        if (line == null) {
            return List.of();
        }
        List<String> arguments = CommandArguments.split(line);
        if (arguments.isEmpty()) {
            throw new IllegalArgumentException("its command is empty");
        }
        return List.copyOf(arguments);
    }

    private @Nullable Path workingDirectory() {
        String workingDirectory = keys.get(SamKeys.WORKING_DIR.name());
        if (workingDirectory == null) {
            return null;
        }
        if (!workingDirectory.startsWith("/")) {
            throw new IllegalArgumentException(
                    "its working_dir is " + workingDirectory + ", expected a path that begins with /");
        }
        return Path.of(workingDirectory);
    }

    private Map<String, String> environment() {
        SortedMap<String, String> environment = new TreeMap<>();
        keys.forEach((key, value) -> {
            if (key.startsWith(ENVIRONMENT)) {
                String name = key.substring(ENVIRONMENT.length());
                if (name.isEmpty() || name.contains("=")) {
                    throw new IllegalArgumentException("its environment has a variable named \""
                            + name.replaceAll("(?s)=.+", "=...") + "\", expected a non-empty name without =");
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
            List<String> arguments = CommandArguments.split(text.substring(COMMAND_HEALTH.length()));
            if (!arguments.isEmpty()) {
                return new Health.Command(arguments);
            }
        }
        URI address = address(text);
        if (address != null) {
            return new Health.Address(address);
        }
        // Quote the value only if it is a single word. A URL or a command may contain a password.
        String shown = text.matches("[a-zA-Z]*") ? "\"" + text + "\"" : "invalid";
        throw new IllegalArgumentException(
                "its health is " + shown + ", expected alive, heartbeat, command PROGRAM, or an http or https URL");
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
            return values.longNumber(SamKeys.INTERVAL);
        }
        if (keys.containsKey("interval")) {
            throw new IllegalArgumentException(
                    "interval has no effect with health: alive; set a health check or remove interval");
        }
        return 0;
    }

    private int fall(Health health) {
        if (keys.containsKey(SamKeys.FALL.name())
                && (health instanceof Health.Alive || health instanceof Health.Heartbeat)) {
            throw new IllegalArgumentException(
                    "fall has no effect with health: " + text(health) + "; check a command or URL, or remove fall");
        }
        return values.number(SamKeys.FALL);
    }

    private String signal() {
        return values.text(SamKeys.WARN_SIGNAL, SIGNAL, "one of " + String.join(", ", SIGNALS));
    }

    private RestartRules restarts() {
        Set<Integer> statuses = new TreeSet<>(values.numbers(SamKeys.FINAL_STATUSES.name(), 0, MAX_STATUS));
        long delayMillis = values.longNumber(SamKeys.RESTART_DELAY);
        return new RestartRules(
                delayMillis,
                values.longNumber(SamKeys.RESTART_MAX_DELAY
                        .withDefault(Math.max(delayMillis, SamKeys.RESTART_MAX_DELAY.defaultNumber()))
                        .between(delayMillis, SamKeys.MAX_MILLIS)),
                values.longNumber(SamKeys.RESTART_SETTLING),
                values.number(SamKeys.RESTART_LIMIT),
                statuses);
    }
}
