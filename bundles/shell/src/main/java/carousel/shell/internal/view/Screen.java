package carousel.shell.internal.view;

import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Process;

/** The caller's terminal, as the shell client describes it. The size is 0 if the output is not a terminal. */
public record Screen(int rows, int columns, boolean colours) {
    /** Output to a file or pipe. */
    public static final Screen NONE = new Screen(0, 0, false);

    private static final int MAX_DIGITS = 5;

    /** Returns the terminal of the session's client. */
    public static Screen of(CommandSession session) {
        int rows = number(session.get("terminal_rows"));
        int columns = number(session.get("terminal_columns"));
        return rows == 0 || columns == 0 || isRedirected()
                ? NONE
                : new Screen(rows, columns, "true".equals(String.valueOf(session.get("terminal_colours"))));
    }

    private static boolean isRedirected() {
        Process stage = Process.Utils.current();
        return stage != null && !stage.isTty(1);
    }

    private static int number(Object value) {
        String text = String.valueOf(value);
        return text.length() <= MAX_DIGITS && text.matches("[0-9]+") ? Integer.parseInt(text) : 0;
    }

    public boolean isTerminal() {
        return rows > 0;
    }
}
