package carousel.console.internal;

import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * What an operator wants of a node.
 *
 * @param subject a level, a link's number or a bundle's id; empty where the kind says it all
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

    /** What the operator is told first. */
    record Forecast(String title, String effect, Votes.Outcome quorum) {}

    /** An act with the forecast that was agreed to. */
    record Confirmed(Act act, Forecast forecast) {
        Confirmed {
            Objects.requireNonNull(act);
            Objects.requireNonNull(forecast);
        }
    }

    /** @param who user and address, as the node with the page knows them */
    record Signed(Confirmed confirmed, String who) {}

    @Override
    public String toString() {
        return (kind.name().toLowerCase(Locale.ROOT).replace('_', ' ') + " " + subject).strip() + " at node " + node;
    }
}
