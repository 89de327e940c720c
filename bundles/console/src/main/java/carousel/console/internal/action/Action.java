package carousel.console.internal.action;

import carousel.api.internal.NodeNames;
import carousel.console.internal.view.QuorumStatus;
import com.google.gson.annotations.SerializedName;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An action that an operator requests on a node.
 *
 * @param subject a log level, link number, bundle id, weight, parent's node id or {@code force}; empty if the kind needs none
 * @param target an application's name, a satellite's node id or {@code POOL/BACKEND}; empty if the kind needs none
 */
public record Action(Kind kind, int node, String subject, String target) {
    private static final Pattern SUBJECT = Pattern.compile("\\w{0,16}");
    private static final Pattern TARGET = Pattern.compile("\\P{Cc}{0,512}");

    public Action {
        Objects.requireNonNull(kind);
        if (!SUBJECT.matcher(subject).matches()) {
            throw new IllegalArgumentException(
                    "The action's subject must have at most 16 letters, digits or underscores.");
        }
        target = Objects.requireNonNullElse(target, ""); // JSON may omit it
        if (!TARGET.matcher(target).matches()) {
            throw new IllegalArgumentException("The action's target must have at most 512 printable characters.");
        }
    }

    /** Creates an action without a target. */
    public Action(Kind kind, int node, String subject) {
        this(kind, node, subject, "");
    }

    public enum Kind {
        RELOAD,
        LOG_LEVEL,
        LINK_OUT,
        LINK_IN,
        STOP_NODE,
        START_BUNDLE,
        STOP_BUNDLE,
        START_APPLICATION,
        STOP_APPLICATION,
        RESTART_APPLICATION,
        MOVE_SATELLITE,
        UNPIN_SATELLITE,
        DRAIN_PARENT,
        RESUME_PARENT,
        SPREAD_SATELLITES,
        ENABLE_BACKEND,
        DRAIN_BACKEND,
        DISABLE_BACKEND,
        SET_WEIGHT,
        STANDBY,
        UNSTANDBY,
        MOVE_SINGLETON,
        CLEAR_PREFERENCE,
        DISABLE_SINGLETON,
        ENABLE_SINGLETON,
        FREEZE_SINGLETON,
        UNFREEZE_SINGLETON;

        /** Returns whether the kind changes a maintenance mode. The node that serves the page runs such an action. */
        public boolean isMaintenance() {
            return compareTo(STANDBY) >= 0 && compareTo(UNFREEZE_SINGLETON) <= 0;
        }
    }

    /** The impact preview that the operator must confirm. {@code quorum} is the main risk, to quorum or a service. */
    public record Preview(String title, String effect, QuorumStatus.Outcome quorum) {}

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
            Confirmed confirmed, @SerializedName("who") String user) {
        /** Returns the end of a log line or event, which names the origin of the request. */
        public String origin(String servingNode) {
            return ", by " + user + " through " + servingNode;
        }
    }

    /** Describes the action for the log, such as "disable link 1 on db2". */
    public String describe(NodeNames names) {
        return Stream.of(verb(), target, subject, "on " + names.name(node))
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining(" "));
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
