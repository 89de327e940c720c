package carousel.service.maglev.internal.keepalived;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * An address in an instance's {@code virtual_ipaddress} or {@code virtual_ipaddress_excluded}.
 *
 * @param text the word as it is written, which may be invalid
 * @param options all options of the line, wherever they stand; the value of a flag is empty
 */
record ListedAddress(Statement line, String text, Map<String, String> options, boolean isFirstOnLine) {
    private static final Set<String> OPTIONS_WITH_VALUE =
            Set.of("dev", "scope", "brd", "broadcast", "label", "peer", "preferred_lft", "track_group");

    /** Takes the addresses of an instance. */
    static List<ListedAddress> allOf(Statement instance) {
        return instance.takeAll("virtual_ipaddress", "virtual_ipaddress_excluded").stream()
                .flatMap(list -> list.takeEntries().stream())
                .flatMap(line -> onLine(line).stream())
                .toList();
    }

    private static List<ListedAddress> onLine(Statement line) {
        Map<String, String> options = new LinkedHashMap<>();
        List<String> texts = new ArrayList<>(List.of(line.word(0)));
        // keepalived ignores a line that begins with an option. The translation reports that word as invalid.
        int end = OPTIONS_WITH_VALUE.contains(line.word(0)) ? 0 : line.words().size();
        for (int i = 1; i < end; i++) {
            String word = line.word(i);
            if (OPTIONS_WITH_VALUE.contains(word)) {
                options.put(word, line.word(++i));
            } else if (word.contains(".") || word.contains(":") || word.startsWith("$")) {
                texts.add(word);
            } else {
                options.put(word, "");
            }
        }
        List<ListedAddress> addresses = new ArrayList<>();
        texts.forEach(text -> addresses.add(new ListedAddress(line, text, options, addresses.isEmpty())));
        return addresses;
    }
}
