package carousel.console.internal;

import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * An action that an operator requests on a node.
 *
 * @param subject a log level, link number or bundle id; empty if the kind needs none
 */
record Act(Kind kind, int node, String subject) {
    private static final Pattern SUBJECT = Pattern.compile("\\w{0,16}");

    Act {
        Objects.requireNonNull(kind);
        if (!SUBJECT.matcher(subject).matches()) {
            throw new IllegalArgumentException("The subject is no word and no number.");
        }
    }

    enum Kind {
        RELOAD,
        LOG_LEVEL,
        LINK_OUT,
        LINK_IN,
        STOP_NODE,
        START_BUNDLE,
        STOP_BUNDLE
    }

    /** The impact preview that the operator must confirm. */
    record Forecast(String title, String effect, Votes.Outcome quorum) {}

    /** An action with the impact preview that the operator confirmed. */
    record Confirmed(Act act, Forecast forecast) {
        Confirmed {
            Objects.requireNonNull(act);
            Objects.requireNonNull(forecast);
        }
    }

    /** A confirmed action. {@code who} is the user and address, as authenticated by the node that serves the page. */
    record Signed(Confirmed confirmed, String who) {}

    @Override
    public String toString() {
        return (kind.name().toLowerCase(Locale.ROOT).replace('_', ' ') + " " + subject).strip() + " at node " + node;
    }
}
