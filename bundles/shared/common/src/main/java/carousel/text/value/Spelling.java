package carousel.text.value;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Suggests corrections for mistyped names of keys and sections. */
public final class Spelling {
    private Spelling() {}

    /**
     * Returns the known name that was probably meant, or null. Up to a third of its letters may differ, or a prefix
     * such as {@code knet_} may be missing.
     */
    public static @Nullable String nearest(String name, Collection<String> known) {
        String nearest = null;
        int smallest = Integer.MAX_VALUE;
        for (String candidate : known) {
            int distance = distance(name.toLowerCase(Locale.ROOT), candidate);
            if (distance < smallest && distance <= candidate.length() / 3) {
                nearest = candidate;
                smallest = distance;
            }
        }
        List<String> longer = known.stream()
                .filter(candidate -> candidate.endsWith("_" + name))
                .toList();
        return nearest == null && longer.size() == 1 ? longer.get(0) : nearest;
    }

    /** Returns the edit distance, counting insertions, deletions, substitutions and adjacent transpositions. */
    private static int distance(String one, String other) {
        int[][] steps = new int[one.length() + 1][other.length() + 1];
        for (int i = 0; i <= one.length(); i++) {
            for (int j = 0; j <= other.length(); j++) {
                if (i == 0 || j == 0) {
                    steps[i][j] = i + j;
                    continue;
                }
                int replaced = one.charAt(i - 1) == other.charAt(j - 1) ? 0 : 1;
                int best = Math.min(steps[i - 1][j - 1] + replaced, 1 + Math.min(steps[i - 1][j], steps[i][j - 1]));
                boolean isSwapped = i > 1
                        && j > 1
                        && one.charAt(i - 1) == other.charAt(j - 2)
                        && one.charAt(i - 2) == other.charAt(j - 1);
                steps[i][j] = isSwapped ? Math.min(best, steps[i - 2][j - 2] + 1) : best;
            }
        }
        return steps[one.length()][other.length()];
    }
}
