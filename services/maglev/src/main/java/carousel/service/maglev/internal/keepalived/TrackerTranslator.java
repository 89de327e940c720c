package carousel.service.maglev.internal.keepalived;

import carousel.common.process.CommandArguments;
import carousel.service.maglev.internal.keepalived.CheckTranslator.Check;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Translates the scripts, processes and interfaces that instances and sync groups track into checks with weights. */
final class TrackerTranslator {
    private static final int MAX_WEIGHT = 253;
    private static final int MAX_PROCESSES = 65_535;
    private static final int POLL_MILLIS = 1000;
    private static final int POLL_TIMEOUT_MILLIS = 5000;
    private static final int MAX_DELAY_MILLIS = 999 * POLL_MILLIS;

    /** The kernel shortens the name of a process to this length. */
    private static final int MAX_PROCESS_NAME_LENGTH = 15;

    private static final Pattern INTERFACE = Pattern.compile("[\\w.@-]{1,15}");
    private static final Pattern REGEX_OPERATOR = Pattern.compile("[\\\\^$.|?*+()\\[\\]]");
    private static final String NOT_TRACKED = "Its failure does not move the address.";
    private static final String POLLED =
            "A command checks it once a second, so a failure is noticed up to a second later.";

    /** A value of 0 makes a failure disqualify the node. */
    private record Weight(int value, boolean isReversed) {
        static final Weight NONE = new Weight(0, false);
    }

    /** Something that can be tracked. {@code check} is empty if it could not be translated. */
    private record Tracker(String name, Optional<Check> check, Weight weight) {}

    private final Translation result;
    private final CheckTranslator checks;

    /** The defining blocks, by the keyword that tracks them and their name. */
    private final Map<List<String>, Statement> definitions = new LinkedHashMap<>();

    /** The instances, sync groups and definitions, in the order of the file. */
    private final List<Statement> order;

    private final Map<List<String>, Tracker> trackers = new HashMap<>();
    private final Map<List<String>, String> checkNames = new HashMap<>();

    TrackerTranslator(Translation result, CheckTranslator checks, Statement file) {
        this.result = result;
        this.checks = checks;
        order = file.takeAll("vrrp_instance", "vrrp_sync_group", "vrrp_script", "vrrp_track_process");
        file.takeAll("vrrp_script").forEach(block -> define("track_script", block));
        file.takeAll("vrrp_track_process").forEach(block -> define("track_process", block));
    }

    private void define(String kind, Statement block) {
        if (definitions.putIfAbsent(List.of(kind, block.word(1)), block) != null) {
            result.note(block, "An earlier block has the same name, so this one does not run.");
            block.skipBlock();
        }
    }

    /** Reports the definitions that nothing tracks. */
    void finish() {
        definitions.forEach((key, block) -> {
            if (!trackers.containsKey(key)) {
                result.remark(block, "No translated instance tracks it, so it does not run.");
                block.skipBlock();
            }
        });
    }

    /**
     * Writes the checks of a floating address.
     *
     * @param primaries the settings {@code interface} that name an interface without an address
     * @param ownInterfaces the interfaces of its addresses, which the node always tracks
     * @param usesWeights false for a sync group in which keepalived ignores the weighted scripts of the instances
     */
    void translate(
            List<Statement> blocks,
            List<Statement> primaries,
            Set<String> ownInterfaces,
            boolean usesWeights,
            GeneratedSection keys) {
        Map<String, Weight> tracked = new LinkedHashMap<>();
        for (Statement primary : primaries) {
            Statement entry = new Statement(primary.location(), List.of(primary.word(1)));
            track("track_interface", entry, ownInterfaces, false, tracked);
        }
        for (Statement block : blocks) {
            for (Statement list : block.takeAll("track_script", "track_process", "track_interface")) {
                for (Statement entry : list.takeEntries()) {
                    Statement definition = definitions.get(List.of(list.keyword(), entry.word(0)));
                    if (definition != null && order.indexOf(definition) > order.indexOf(block)) {
                        result.note(
                                entry,
                                "It is defined after the block that tracks it, so keepalived ignores it. Carousel runs it,"
                                        + " and its failure can move the address. Delete the check to keep the old behaviour.");
                    }
                    boolean isGroup = block.keyword().equals("vrrp_sync_group");
                    track(list.keyword(), entry, ownInterfaces, usesWeights || isGroup, tracked);
                }
            }
        }
        String names = String.join(" ", tracked.keySet());
        if (tracked.isEmpty() || !result.setText(keys, "check", blocks.get(0), names)) {
            return;
        }
        List<String> reversed = new ArrayList<>();
        tracked.forEach((name, weight) -> {
            if (weight.value() != 0) {
                keys.section("weight").set(name, weight.value());
            }
            if (weight.isReversed()) {
                reversed.add(name);
            }
        });
        if (!reversed.isEmpty()) {
            keys.set("reverse", String.join(" ", reversed));
        }
    }

    private void track(
            String kind, Statement entry, Set<String> ownInterfaces, boolean usesWeights, Map<String, Weight> tracked) {
        List<String> key = List.of(kind, entry.word(0));
        boolean isInterface = kind.equals("track_interface");
        if (!isInterface && !definitions.containsKey(key)) {
            result.remark(entry, "Nothing of this name is defined, so keepalived does not track it either.");
            return;
        }
        Tracker tracker = trackers.computeIfAbsent(key, _ -> isInterface ? ofInterface(entry) : defined(key));
        Weight weight = weight(entry, 1, tracker.weight());
        if (!usesWeights && isInterface) {
            weight = new Weight(0, weight.isReversed()); // as keepalived does in a sync group
        }
        if (!usesWeights && weight.value() != 0 && kind.equals("track_script")) {
            result.remark(
                    entry,
                    "It is not tracked, as before. keepalived ignores a weighted script of an instance in a sync group"
                            + " without sync_group_tracking_weight.");
            return;
        }
        if (tracker.check().isEmpty()
                || (isInterface && weight.equals(Weight.NONE) && ownInterfaces.contains(entry.word(0)))) {
            return;
        }
        if (!kind.equals("track_script")) {
            result.remark(entry, POLLED);
        }
        String name = checkNames.computeIfAbsent(
                key, _ -> checks.add(tracker.name(), tracker.check().get()));
        Weight earlier = tracked.putIfAbsent(name, weight);
        if (earlier != null && !earlier.equals(weight)) {
            result.note(entry, "It is tracked twice with different weights. Only the first weight counts.");
        }
    }

    /** Reads the options {@code weight N}, {@code reverse} and {@code noreverse}, from the word with this index. */
    private Weight weight(Statement statement, int index, Weight defaults) {
        List<String> words = statement.words().stream()
                .skip(index)
                .map(word -> word.toLowerCase(Locale.ROOT))
                .toList();
        int at = words.indexOf("weight");
        int value = at < 0
                ? defaults.value()
                : result.integer(statement, index + at + 1, -MAX_WEIGHT, MAX_WEIGHT, Translation.DEFAULT_APPLIES)
                        .orElse(defaults.value());
        if (at != 0 && !words.isEmpty()) {
            result.note(statement, "Expected one name on a line. Further names are not tracked.");
        }
        return new Weight(value, words.contains("reverse") || (defaults.isReversed() && !words.contains("noreverse")));
    }

    private Tracker defined(List<String> key) {
        Statement block = Objects.requireNonNull(definitions.get(key));
        Weight weight = block.take("weight")
                .map(setting -> weight(setting, 0, Weight.NONE))
                .orElse(Weight.NONE);
        Optional<Check> check =
                block.keyword().equals("vrrp_script") ? checks.ofScript(block, NOT_TRACKED) : ofProcess(block);
        return new Tracker(block.word(1), check, weight);
    }

    private Tracker ofInterface(Statement entry) {
        String name = entry.word(0);
        if (!INTERFACE.matcher(name).matches()) {
            result.note(entry, "Expected the name of an interface. " + NOT_TRACKED);
            return new Tracker(name, Optional.empty(), Weight.NONE);
        }
        Check check = polled(List.of("grep", "-qx", "1", "/sys/class/net/" + name + "/carrier"), 0);
        return new Tracker("link_" + name, Optional.of(check), Weight.NONE);
    }

    private Optional<Check> ofProcess(Statement block) {
        Optional<Statement> process = block.take("process");
        String name = process.map(setting -> setting.word(1)).orElse(block.word(1));
        boolean matchesLine = block.take("full_command").isPresent() || name.length() > MAX_PROCESS_NAME_LENGTH;
        if (block.take("param_match").isPresent()
                || process.filter(setting -> setting.words().size() > 2).isPresent()) {
            result.note(block, "The arguments are not compared, so any process of this program counts.");
        }
        String pattern = REGEX_OPERATOR.matcher(name).replaceAll("\\\\$0");
        List<String> command =
                matchesLine ? List.of("pgrep", "-f", "^" + pattern + "( |$)") : List.of("pgrep", "-x", pattern);
        int quorum = result.takeInteger(block, 1, MAX_PROCESSES, "quorum").orElse(1);
        if (quorum > 1) {
            command = List.of("sh", "-c", "test $(" + CommandArguments.join(command) + " | wc -l) -ge " + quorum);
        }
        int delayMillis = result.takeMillis(block, "terminate_delay", 0, MAX_DELAY_MILLIS)
                .or(() -> result.takeMillis(block, "delay", 0, MAX_DELAY_MILLIS))
                .orElse(0);
        if (!GeneratedSection.isWritable(CommandArguments.join(command))) {
            result.note(block, "The name is too long for corosync.conf, or contains a brace. " + NOT_TRACKED);
            return Optional.empty();
        }
        return Optional.of(polled(command, delayMillis));
    }

    private static Check polled(List<String> command, int delayMillis) {
        GeneratedSection keys = new GeneratedSection()
                .set("type", "command")
                .set("interval_ms", POLL_MILLIS)
                .set("timeout_ms", POLL_TIMEOUT_MILLIS)
                .set("rise", 1)
                .set("fall", 1 + delayMillis / POLL_MILLIS);
        return new Check(keys, command);
    }
}
