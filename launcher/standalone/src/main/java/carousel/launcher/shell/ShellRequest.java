package carousel.launcher.shell;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The arguments of {@code carousel-shell}, which {@link ShellOptions} describes. */
record ShellRequest(
        @Nullable Path state,
        @Nullable String line,
        @Nullable String tool,
        List<String> arguments,
        boolean interactive,
        boolean isUnlisted) {
    /**
     * Recognises the forms that {@code bin/carousel} produces, and a plain {@code -e}. These need no picocli, whose
     * start costs more CPU time than the rest of a command.
     *
     * @return null for any other form
     */
    static @Nullable ShellRequest ofUsualForm(List<String> words) {
        if (hasArgumentFile(words)) {
            return null;
        }
        boolean interactive = isAt(words, 0, "--interactive");
        int next = interactive ? 1 : 0;
        Path state = null;
        if (isAt(words, next, "--state") && isValueAt(words, next + 1)) {
            state = Path.of(words.get(next + 1));
            next += 2;
        }
        if (isAt(words, next, "-e") && isValueAt(words, next + 1) && words.size() == next + 2) {
            return new ShellRequest(state, words.get(next + 1), null, List.of(), interactive, false);
        }
        boolean isUnlisted = isAt(words, next, "--unlisted");
        next += isUnlisted ? 1 : 0;
        if (isAt(words, next, "--tool") && isValueAt(words, next + 1) && isAt(words, next + 2, "--")) {
            return new ShellRequest(
                    state, null, words.get(next + 1), words.subList(next + 3, words.size()), interactive, isUnlisted);
        }
        return null;
    }

    private static boolean isAt(List<String> words, int index, String word) {
        return index < words.size() && words.get(index).equals(word);
    }

    private static boolean isValueAt(List<String> words, int index) {
        return index < words.size() && !words.get(index).startsWith("-");
    }

    /** Returns whether picocli would replace one of the words with the contents of a file. */
    private static boolean hasArgumentFile(List<String> words) {
        for (String word : words) {
            if (word.startsWith("@")) {
                return true;
            }
        }
        return false;
    }
}
