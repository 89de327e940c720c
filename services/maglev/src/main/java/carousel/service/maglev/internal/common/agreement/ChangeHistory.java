package carousel.service.maglev.internal.common.agreement;

import carousel.api.cpg.GroupMember;
import carousel.service.maglev.internal.common.config.MapKeys;
import carousel.text.Printable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** Remembers which members know of each changed key, to tell which changes a merge discards. */
final class ChangeHistory {
    /** The keys whose values may be logged. Others, such as the hash key or a check's request, can be secret. */
    private static final Pattern PUBLIC_KEY =
            Pattern.compile(".*\\.(state|weight|backends|addr|port|priority\\.[0-9]+)");

    /**
     * A change of a key that the result of a merge lacks.
     *
     * @param isLost whether the winners never had the change. Otherwise they have replaced it, or it was in flight when
     *     the ring broke
     */
    record Replacement(String message, boolean isLost) {}

    /** By key, the members that were present at its last change, or at the last exchange after that. */
    private final Map<String, Set<GroupMember>> witnesses = new HashMap<>();

    void changed(Collection<String> keys, List<GroupMember> members) {
        keys.forEach(key -> witnesses.put(key, new HashSet<>(members)));
    }

    /** Returns the changes in {@code own} that are missing from the keys of the members {@code winners}. */
    List<Replacement> replaced(Map<String, String> own, Map<String, String> won, Set<GroupMember> winners) {
        List<Replacement> found = new ArrayList<>();
        witnesses.keySet().stream().sorted().forEach(key -> {
            if (!own.getOrDefault(key, "").equals(won.getOrDefault(key, ""))) {
                boolean isLost = Collections.disjoint(witnesses.getOrDefault(key, Set.of()), winners);
                String change =
                        MapKeys.PREFIX + key + " (" + describe(key, own) + " here, now " + describe(key, won) + ")";
                found.add(new Replacement(
                        "The merge with the other balancers " + (isLost ? "discarded" : "replaced") + " the change of "
                                + Printable.of(change) + ". Repeat the change if it is still needed.",
                        isLost));
            }
        });
        return found;
    }

    /** Records that these members now have the same keys. */
    void exchanged(List<GroupMember> members) {
        witnesses.replaceAll((key, before) -> new HashSet<>(members));
    }

    private static String describe(String key, Map<String, String> keys) {
        String value = keys.get(key);
        if (value == null) {
            return "not set";
        }
        return PUBLIC_KEY.matcher(key).matches() ? value : "set";
    }
}
