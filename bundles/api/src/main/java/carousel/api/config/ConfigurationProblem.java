package carousel.api.config;

import java.io.Serializable;

/**
 * One error in the configuration, in Corosync's wording.
 *
 * @param file the path of the file, as it was specified
 * @param line the line number, starting at 1, or 0 if the problem does not belong to one line
 * @param text Corosync's message, without the prefix
 * @param prefix Corosync's prefix, for example {@code parse error in config: }; empty if there is a line number
 * @param subsystem the subsystem that logs the problem
 */
public record ConfigurationProblem(String file, int line, String text, String prefix, Speaker subsystem)
        implements Serializable {
    private static final long serialVersionUID = 1L;

    /** The subsystem, such as {@code [MAIN  ]}, under which the node's log shows a problem. */
    public enum Speaker {
        /** The configuration reader. It logs with priority error. */
        MAIN,
        /** The code that selects the quorum provider. It logs with priority crit. */
        QUORUM,
        /** The service loader. It logs with priority error. */
        SERV
    }

    /** Creates a problem that {@link Speaker#MAIN} reports. */
    public ConfigurationProblem(String file, int line, String text, String prefix) {
        this(file, line, text, prefix, Speaker.MAIN);
    }

    /** Returns Corosync's format: {@code parser error: FILE:LINE: TEXT}, or the prefix followed by the text. */
    @Override
    public String toString() {
        return line > 0 ? "parser error: " + file + ":" + line + ": " + text : prefix + text;
    }
}
