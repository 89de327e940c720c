package carousel.service.maglev.internal;

import java.util.ArrayList;
import java.util.List;

/**
 * The arguments of {@code carousel:maglev}.
 *
 * @param json whether {@code --json} was given
 */
record Arguments(boolean json, List<String> words) {
    static Arguments of(String... arguments) {
        List<String> words = new ArrayList<>(List.of(arguments));
        boolean json = words.removeIf("--json"::equals);
        return new Arguments(json, words);
    }

    String word(int place, String otherwise) {
        return place < words.size() ? words.get(place) : otherwise;
    }
}
