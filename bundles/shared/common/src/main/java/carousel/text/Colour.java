package carousel.text;

/** The terminal colours, by meaning. */
public enum Colour {
    /** Green marks a healthy state. */
    GOOD("32"),
    /** Yellow marks a state that is changing. */
    BUSY("33"),
    /** Red marks a fault. */
    BAD("31"),
    /** Bold marks a title. */
    BOLD("1");

    private static final String ESCAPE = "\u001b[";
    private static final String PLAIN = ESCAPE + "0m";

    private final String parameters;

    Colour(String parameters) {
        this.parameters = parameters;
    }

    /** Returns the text in this colour, or unchanged if {@code colours} is false. */
    public String apply(String text, boolean colours) {
        return colours ? ESCAPE + parameters + "m" + text + PLAIN : text;
    }

    /** A coloured table cell. */
    public record Cell(String text, Colour colour) {
        @Override
        public String toString() {
            return text;
        }
    }

    /** Truncates a line to a number of columns. Colour codes do not count. */
    public static String truncate(String line, int columns) {
        StringBuilder text = new StringBuilder();
        int used = 0;
        boolean isColoured = false;
        for (int i = 0; i < line.length(); i++) {
            if (line.startsWith(ESCAPE, i)) {
                int end = line.indexOf('m', i);
                isColoured = !line.startsWith(PLAIN, i);
                text.append(line, i, end + 1);
                i = end;
            } else if (used < columns) {
                text.append(line.charAt(i));
                used++;
            } else {
                return text.append(isColoured ? PLAIN : "").toString();
            }
        }
        return text.toString();
    }

    /** Returns a cell that is coloured as good or bad. */
    public static Cell goodOrBad(boolean good, String text) {
        return new Cell(text, good ? GOOD : BAD);
    }
}
