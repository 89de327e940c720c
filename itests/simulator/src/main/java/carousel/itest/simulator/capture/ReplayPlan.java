package carousel.itest.simulator.capture;

import carousel.api.totem.TotemSettings;
import carousel.itest.doubles.ChangedSettings;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Describes which daemon of a capture a member replaces, and that daemon's initial state. Each plan is one line of
 * {@code replays.txt}, which also explains the syntax.
 */
public final class ReplayPlan {
    /** The file next to the captures. If it is missing, the built-in plans are matched by capture name. */
    public static final String FILE_NAME = "replays.txt";

    private static final Set<String> KEYS =
            Set.of("node", "token", "start", "at", "messages", "until", "missing", "mtu", "fail_recv_const", "filter");

    private final String capture;
    private final String line;
    private final Map<String, String> values = new HashMap<>();

    private ReplayPlan(String line) {
        this.line = line;
        String[] words = line.split("\\s+", -1);
        capture = words[0];
        for (int i = 1; i < words.length; i++) {
            String[] pair = words[i].split("=", 2);
            if (pair.length != 2 || !KEYS.contains(pair[0])) {
                throw new IllegalArgumentException(
                        "\"" + words[i] + "\" is not KEY=VALUE with one of the keys " + new java.util.TreeSet<>(KEYS));
            }
            values.put(pair[0], pair[1]);
        }
        settings(); // check that all required values are present and valid
        if (!Set.of("alone", "three").contains(text("start"))) {
            throw new IllegalArgumentException("start must be alone or three, not \"" + text("start") + "\"");
        }
        number("until");
        number("messages");
        if (text("start").equals("alone")) {
            number("at");
        }
    }

    /**
     * Returns the plans for the captures in a directory.
     *
     * @throws IOException if the file of plans is unreadable or invalid; the message names the line
     */
    public static List<ReplayPlan> of(Path directory) throws IOException {
        Path file = directory.resolve(FILE_NAME);
        return Files.exists(file) ? read(file.toString(), Files.readString(file, StandardCharsets.UTF_8)) : builtIn();
    }

    /** The plans for the captures that the project ships. */
    public static List<ReplayPlan> builtIn() throws IOException {
        try (InputStream list = ReplayPlan.class.getResourceAsStream(FILE_NAME)) {
            if (list == null) {
                throw new IOException("the project's " + FILE_NAME + " is missing");
            }
            return read(FILE_NAME, new String(list.readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    private static List<ReplayPlan> read(String file, String text) throws IOException {
        List<ReplayPlan> plans = new ArrayList<>();
        int number = 0;
        for (String line : text.lines().toList()) {
            number++;
            if (!line.isBlank() && !line.startsWith("#")) {
                try {
                    plans.add(new ReplayPlan(line.strip()));
                } catch (IllegalArgumentException e) {
                    throw new IOException(file + ":" + number + ": " + e.getMessage(), e);
                }
            }
        }
        return plans;
    }

    /** Returns the capture's file name without its extension. */
    public String capture() {
        return capture;
    }

    /** Describes the node that the member replaces. */
    public String describeNode() {
        return "node " + text("node");
    }

    /** Replays the capture, and returns the differences between the member and the daemon. */
    public Replayed replay(CaptureReader reader) {
        Replay replay =
                new Replay(reader, settings(), number("until"), text("filter").equals("messages"));
        int messages = (int) number("messages");
        if (text("start").equals("alone")) {
            replay.startAlone(number("at"), messages);
        } else {
            replay.startInRingOfThree(messages);
        }
        List<String> differences = new ArrayList<>(replay.differences);
        int missing = values.containsKey("missing") ? (int) number("missing") : 0;
        if (replay.tokensMissing.size() != missing) {
            differences.add("tokens that the member did not send: " + replay.tokensMissing + ", expected " + missing);
        }
        return new Replayed(differences, replay.toString());
    }

    /**
     * The result of a replay.
     *
     * @param differences where the member behaved differently from the daemon
     * @param compared describes how much was compared
     */
    public record Replayed(List<String> differences, String compared) {}

    private TotemSettings settings() {
        TotemSettings settings = TotemSettings.defaults((int) number("node"), (long) number("token"));
        if (values.containsKey("mtu")) {
            settings = ChangedSettings.of(settings, "netMtuBytes", (int) number("mtu"));
        }
        if (values.containsKey("fail_recv_const")) {
            settings = ChangedSettings.of(settings, "failReceiveConst", (int) number("fail_recv_const"));
        }
        return settings;
    }

    private String text(String key) {
        String value = values.get(key);
        if (value == null && !key.equals("filter")) {
            throw new IllegalArgumentException(key + "= is missing");
        }
        return value == null ? "" : value;
    }

    private double number(String key) {
        try {
            return Double.parseDouble(text(key));
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(key + "=" + text(key) + " is not a number", e);
        }
    }

    @Override
    public String toString() {
        return line;
    }
}
