package carousel.config.internal.reload;

import carousel.api.config.ClusterConfiguration;
import carousel.api.internal.NodeNames;
import carousel.api.internal.NodeReferences;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.diagnosis.Problem.Severity;
import carousel.config.internal.check.WitnessKeys;
import carousel.config.internal.keys.QuorumKeys;
import carousel.config.internal.keys.TotemKeys;
import carousel.text.value.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Names the keys in which a node's corosync.conf differs from what the node runs. Values can be secret, so it omits them. */
public final class FileDifferences {
    private static final int MAX_NAMED_KEYS = 5;

    /** The keys that a reload accepts, although the node keeps the values with which it started. */
    private static final Pattern START_KEY = Pattern.compile(Stream.of(
                    TotemKeys.GENERAL, TotemKeys.KNET, QuorumKeys.TABLE)
            .flatMap(table -> table.keys().stream())
            .filter(key -> key.reload() == Key.Reload.RESTART)
            .map(key -> Pattern.quote(key.name()))
            .collect(Collectors.joining(
                    "|",
                    "",
                    "|totem\\.interface\\.0\\.(mcastaddr|broadcast|ttl)|resources\\.watchdog_(device|timeout)")));

    private FileDifferences() {}

    /**
     * Returns the problems.
     *
     * @param started the keys with which the node started
     * @param file the keys that the file has now
     */
    public static List<Problem> of(
            Map<String, String> started, ClusterConfiguration running, Map<String, String> file) {
        Set<String> reload = different(running.keys(), NodeReferences.resolve(file, NodeNames.of(running)));
        reload.removeIf(key -> WitnessKeys.isIgnored(key, file.get(key), running));
        Set<String> restart = new TreeSet<>(reload);
        restart.removeIf(key -> !ReadOnlyKeys.contains(key));
        reload.removeAll(restart);
        different(started, running.keys()).stream()
                .filter(START_KEY.asMatchPredicate())
                .forEach(restart::add);
        running.interfaces().forEach((number, link) -> {
            String key = "totem.interface." + number + ".mcastport";
            String port = running.keys().get(key);
            // Without knet, and with the value 0, the key does not name the link's port directly.
            if (!Objects.equals(port, started.get(key))
                    && !String.valueOf(link.port()).equals(port)
                    && port != null) {
                restart.add(key);
            }
        });
        List<Problem> problems = new ArrayList<>();
        if (!reload.isEmpty()) {
            // The command log:set changes these keys on purpose.
            boolean isLogging = reload.stream().allMatch(key -> key.startsWith("logging."));
            problems.add(new Problem(
                    isLogging ? Severity.NOTE : Severity.WARNING,
                    "file_not_loaded",
                    "",
                    "The running configuration differs from corosync.conf in " + names(reload) + ".",
                    "A reload or the next start applies the file."));
        }
        if (!restart.isEmpty()) {
            problems.add(new Problem(
                    Severity.WARNING,
                    "restart_needed",
                    "configuration",
                    "The node needs a restart, because a reload cannot change " + names(restart) + ".",
                    "See \"What a reload changes\" in docs/operating/configuration.md."));
        }
        return problems;
    }

    private static Set<String> different(Map<String, String> first, Map<String, String> second) {
        Set<String> keys = new TreeSet<>(first.keySet());
        keys.addAll(second.keySet());
        keys.removeIf(key -> Objects.equals(first.get(key), second.get(key)));
        return keys;
    }

    private static String names(Set<String> keys) {
        return keys.stream().limit(MAX_NAMED_KEYS).collect(Collectors.joining(", "))
                + (keys.size() > MAX_NAMED_KEYS ? " and " + (keys.size() - MAX_NAMED_KEYS) + " more keys" : "");
    }
}
