package carousel.console.internal.action;

import carousel.console.internal.view.Votes;
import com.google.gson.annotations.SerializedName;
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
            throw new IllegalArgumentException("The action's subject (a log level, link number or bundle id) must have"
                    + " at most 16 letters, digits or underscores.");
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

    /** An action with the impact preview that the operator confirmed. Its JSON field names must not change. */
    public record Confirmed(
            @SerializedName("act") Action action,
            @SerializedName("forecast") Preview preview) {
        public Confirmed {
            Objects.requireNonNull(action);
            Objects.requireNonNull(preview);
        }
    }

    /**
     * A confirmed action together with the user who requested it and that user's address. The node that serves the web
     * page has authenticated the user.
     */
    public record Signed(
            Confirmed confirmed, @SerializedName("who") String user) {}

    @Override
    public String toString() {
        return (verb() + " " + subject).strip() + " on node " + node;
    }

    private String verb() {
        return switch (kind) {
            case LINK_OUT -> "disable link";
            case LINK_IN -> "enable link";
            case LOG_LEVEL -> "set log level";
            default -> kind.name().toLowerCase(Locale.ROOT).replace('_', ' ');
        };
    }
}
