package carousel.service.maglev.internal.common.agreement;

import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import carousel.service.maglev.internal.common.config.ConfigurationParser;
import carousel.service.maglev.internal.common.config.MapKeys;
import carousel.service.maglev.internal.common.config.PoolKeys;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Divides the running keys into those that came from corosync.conf and the changes that were made at run time. It
 * never contains the hash key.
 *
 * @param version the {@link AgreedState#version} of the keys, which orders the copies that the nodes have stored
 * @param base the keys that came from a file
 * @param changes the run-time changes of those keys. An empty value is a deletion
 */
public record Overlay(long version, SortedMap<String, String> base, SortedMap<String, Optional<String>> changes) {
    private static final Pattern BACKEND_KEY = Pattern.compile("(pool\\.[^.]+\\.)backend\\.(.+)\\.([^.]+)");
    private static final Pattern SECTION_KEY = Pattern.compile("((?:pool|vip|check|floating)\\.[^.]+\\.).+");

    /** Returns the overlay that turns the keys {@code base} into {@code running}. */
    public static Overlay between(long version, SortedMap<String, String> base, SortedMap<String, String> running) {
        return new Overlay(version, base, MapKeys.difference(base, running));
    }

    /** Returns whether a key is one that the commands drain, disable, enable and weight set. */
    public static boolean isBackendSetting(String key) {
        Matcher backend = BACKEND_KEY.matcher(key);
        return backend.matches() && Set.of("state", "weight").contains(backend.group(3));
    }

    /**
     * Returns the keys of a file with the changes that persist: the states and weights of backends, and the keys that
     * the file does not set. A change ends when the file changes its key, or removes its backend or section. Changes
     * that would make the result invalid end too.
     */
    public SortedMap<String, String> applyTo(SortedMap<String, String> file) {
        SortedMap<String, Optional<String>> kept = new TreeMap<>(changes);
        // The list of a pool is parsed once, however many of its backends have changes.
        Map<String, Set<String>> parsed = new HashMap<>();
        Function<String, Set<String>> listed =
                list -> parsed.computeIfAbsent(list, _ -> Set.copyOf(PoolKeys.listedNames(list)));
        kept.keySet().removeIf(key -> !persists(key, file, listed));
        if (!kept.isEmpty() && !isValid(MapKeys.changed(file, kept))) {
            kept.keySet().removeIf(key -> !isBackendSetting(key));
            if (!isValid(MapKeys.changed(file, kept))) {
                kept.clear();
            }
        }
        return MapKeys.changed(file, kept);
    }

    /** Returns whether the keys are a configuration that a balancer accepts. */
    public static boolean isValid(SortedMap<String, String> keys) {
        return ConfigurationParser.tryParse(keys).isPresent();
    }

    private boolean persists(String key, SortedMap<String, String> file, Function<String, Set<String>> listed) {
        if (!Objects.equals(base.get(key), file.get(key)) || (file.containsKey(key) && !isBackendSetting(key))) {
            return false;
        }
        Matcher backend = BACKEND_KEY.matcher(key);
        if (backend.matches() && hasBackend(base, backend, listed) && !hasBackend(file, backend, listed)) {
            return false;
        }
        Matcher section = SECTION_KEY.matcher(key);
        return !section.matches() || !hasPrefix(base, section.group(1)) || hasPrefix(file, section.group(1));
    }

    private static boolean hasBackend(
            SortedMap<String, String> keys, Matcher backend, Function<String, Set<String>> listed) {
        String pool = backend.group(1);
        return hasPrefix(keys, pool + "backend." + backend.group(2) + ".")
                || listed.apply(keys.getOrDefault(pool + "backends", "")).contains(backend.group(2));
    }

    private static boolean hasPrefix(SortedMap<String, String> keys, String prefix) {
        return !keys.subMap(prefix, prefix + Character.MAX_VALUE).isEmpty();
    }

    /**
     * Moves the changes onto keys that have not changed since a node read them from its file. That node may have added
     * the changes that it had stored.
     */
    public Overlay movedTo(SortedMap<String, String> running) {
        SortedMap<String, Optional<String>> undo = new TreeMap<>();
        changes.forEach((key, value) -> {
            if (value.equals(Optional.ofNullable(running.get(key)))) {
                undo.put(key, Optional.ofNullable(base.get(key)));
            }
        });
        SortedMap<String, String> file = MapKeys.changed(running, undo);
        return file.equals(base) ? this : between(version, file, applyTo(file));
    }

    /** Counts the added keys that a member's file has as part of the base, because that member's reload added them. */
    public Overlay explainedBy(SortedMap<String, String> file) {
        SortedMap<String, String> explained = new TreeMap<>(base);
        changes.forEach((key, value) ->
                value.filter(text -> text.equals(file.get(key))).ifPresent(text -> explained.putIfAbsent(key, text)));
        return between(version, explained, MapKeys.changed(base, changes));
    }

    /** Writes the form that messages and the state directory use. */
    public void write(Encoder output) {
        output.putLong(version);
        BalancerMessages.writeKeys(output, base);
        BalancerMessages.writeChanges(output, changes);
    }

    public static Overlay read(Decoder input) {
        return new Overlay(input.getLong(), BalancerMessages.strings(input), BalancerMessages.changes(input));
    }
}
