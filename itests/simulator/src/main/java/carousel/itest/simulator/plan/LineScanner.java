package carousel.itest.simulator.plan;

import java.util.List;
import java.util.StringJoiner;

/** The words of a line, read one after the other. */
final class LineScanner {
    private static final double NANOS_PER_MILLI = 1e6;

    private final List<String> words;
    private int next;

    LineScanner(String line) {
        words = List.of(line.strip().split("\\s+", -1));
    }

    boolean hasMore() {
        return next < words.size();
    }

    boolean takeIf(String word) {
        if (hasMore() && words.get(next).equals(word)) {
            next++;
            return true;
        }
        return false;
    }

    String word(String meaning) throws PlanFormatException {
        if (!hasMore()) {
            throw new PlanFormatException(meaning + " is missing at the end");
        }
        return words.get(next++);
    }

    /** Returns the rest of the line, which must contain at least one word. */
    String rest() throws PlanFormatException {
        StringJoiner text = new StringJoiner(" ");
        text.add(word("a word"));
        while (hasMore()) {
            text.add(words.get(next++));
        }
        return text.toString();
    }

    void expect(String word) throws PlanFormatException {
        String found = word("\"" + word + "\"");
        if (!found.equals(word)) {
            throw new PlanFormatException("\"" + word + "\" is expected instead of \"" + found + "\"");
        }
    }

    void end() throws PlanFormatException {
        if (hasMore()) {
            throw new PlanFormatException("unexpected \"" + words.get(next) + "\" at the end of the line");
        }
    }

    int node() throws PlanFormatException {
        return nodeId(word("a node"));
    }

    int nodeOr(String any) throws PlanFormatException {
        return takeIf(any) ? Action.ANY : node();
    }

    static int nodeId(String word) throws PlanFormatException {
        try {
            int id = Integer.parseUnsignedInt(word);
            if (id != Action.ANY) {
                return id;
            }
        } catch (NumberFormatException notNumeric) {
            throw new PlanFormatException("\"" + word + "\" is not a node id");
        }
        throw new PlanFormatException("0 is not a node id");
    }

    long integer(String meaning, long min, long max) throws PlanFormatException {
        String word = word(meaning);
        try {
            long value = Long.parseLong(word.startsWith("+") ? word.substring(1) : word);
            if (value >= min && value <= max) {
                return value;
            }
        } catch (NumberFormatException notNumeric) {
            throw new PlanFormatException(meaning + " is \"" + word + "\", not a whole number");
        }
        throw new PlanFormatException(meaning + " is " + word + ", it must be from " + min + " to " + max);
    }

    /** For instance {@code 5%}. */
    double share() throws PlanFormatException {
        return percent(0, 100) / 100;
    }

    /** Reads a percentage, such as {@code -0.5%}, and returns its number. */
    double percent(double min, double max) throws PlanFormatException {
        String word = word("a percentage");
        if (!word.endsWith("%")) {
            throw new PlanFormatException("\"" + word + "\" is not a percentage such as 5%");
        }
        return number("a percentage", word.substring(0, word.length() - 1), min, max);
    }

    /** One number, or two with {@code ..} between them. */
    double[] range(String meaning, double min, double max) throws PlanFormatException {
        String word = word(meaning);
        int dots = word.indexOf("..");
        double from = number(meaning, dots < 0 ? word : word.substring(0, dots), min, max);
        double to = dots < 0 ? from : number(meaning, word.substring(dots + 2), min, max);
        if (to < from) {
            throw new PlanFormatException(meaning + " ends before it begins: " + word);
        }
        return new double[] {from, to};
    }

    /** Milliseconds, as {@code 0.2..0.4 ms}. */
    long[] millisRangeInNanos(String meaning) throws PlanFormatException {
        double[] range = range(meaning, 0, 1e6);
        expect("ms");
        return new long[] {(long) (range[0] * NANOS_PER_MILLI), (long) (range[1] * NANOS_PER_MILLI)};
    }

    static double number(String meaning, String word, double min, double max) throws PlanFormatException {
        try {
            double value = Double.parseDouble(word);
            if (value >= min && value <= max) {
                return value;
            }
        } catch (NumberFormatException notNumeric) {
            throw new PlanFormatException(meaning + " is \"" + word + "\", not a number");
        }
        throw new PlanFormatException(
                meaning + " is " + word + ", it must be from " + plain(min) + " to " + plain(max));
    }

    private static String plain(double value) {
        return value == Math.rint(value) ? Long.toString((long) value) : Double.toString(value);
    }
}
