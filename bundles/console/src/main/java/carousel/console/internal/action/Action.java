package carousel.console.internal.action;

import carousel.console.internal.view.Votes;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * An action that an operator requests on a node.
 *
 * @param subject a log level, link number or bundle id; empty if the kind needs none
 */
public record Action(Kind kind, int node, String subject) {
    private static final Pattern SUBJECT = Pattern.compile("\\w{0,16}");

    public Action {
        Objects.requireNonNull(kind);
        if (!SUBJECT.matcher(subject).matches()) {
            throw new IllegalArgumentException("The subject is no word and no number.");
        }
    }

    public enum Kind {
        RELOAD,
        LOG_LEVEL,
        LINK_OUT,
        LINK_IN,
        STOP_NODE,
        START_BUNDLE,
        STOP_BUNDLE
    }

    /** The impact preview that the operator must confirm. */
    public record Preview(String title, String effect, Votes.Outcome quorum) {}

    /** An action with the impact preview that the operator confirmed. */
    public record Confirmed(Action act, Preview forecast) {
        public Confirmed {
            Objects.requireNonNull(act);
            Objects.requireNonNull(forecast);
        }
    }

    /** A confirmed action. {@code who} is the user and address, as authenticated by the node that serves the page. */
    public record Signed(Confirmed confirmed, String who) {}

    @Override
    public String toString() {
        return (kind.name().toLowerCase(Locale.ROOT).replace('_', ' ') + " " + subject).strip() + " at node " + node;
    }
}
