package carousel.embedded.internal;

import java.math.BigInteger;
import java.util.Comparator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Orders strings by comparing embedded numbers by value, so 10.0.0.2 comes before 10.0.0.10. It does not resolve names,
 * so the order is the same on every machine.
 */
public final class NaturalOrder implements Comparator<String> {
    public static final NaturalOrder INSTANCE = new NaturalOrder();

    private static final Pattern PARTS = Pattern.compile("[0-9]+|[^0-9]+");

    private NaturalOrder() {}

    @Override
    public int compare(String one, String other) {
        String[] ones = parts(one);
        String[] others = parts(other);
        for (int i = 0; i < Math.min(ones.length, others.length); i++) {
            int order = isNumber(ones[i]) && isNumber(others[i])
                    ? new BigInteger(ones[i]).compareTo(new BigInteger(others[i]))
                    : ones[i].compareTo(others[i]);
            if (order != 0) {
                return order;
            }
        }
        int byLength = Integer.compare(ones.length, others.length);
        return byLength != 0 ? byLength : one.compareTo(other);
    }

    private static String[] parts(String text) {
        return PARTS.matcher(text).results().map(MatchResult::group).toArray(String[]::new);
    }

    private static boolean isNumber(String part) {
        return part.charAt(0) >= '0' && part.charAt(0) <= '9';
    }
}
