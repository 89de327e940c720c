package carousel.cluster.internal.protocol;

import carousel.cluster.internal.store.ConfigText;
import carousel.cluster.internal.store.NodeStore;
import carousel.cluster.internal.store.Revision;

/**
 * Migrates the files that {@code cluster init} of 0.3.0 and 0.4.0 wrote. They have no key for their fast times, so the
 * config bundle recognises them by their first comment.
 */
final class ImpliedTimes {
    private static final String EARLIER_COMMENT = "# To change this file on all nodes, run \"carousel cluster edit\".";
    private static final String COMMENT = "# Run \"carousel cluster edit\" to change this file on all nodes.";
    private static final String KEY = "failure_detection";

    private ImpliedTimes() {}

    /**
     * Adds the key to a new file if that file or the current one relies on the comment. It also rewords the comment,
     * so that deleting the key later has its usual effect.
     */
    static ConfigText madeExplicit(ConfigText current, ConfigText next) {
        return !hasKey(next) && (reliesOnComment(current) || reliesOnComment(next))
                ? next.with("totem", KEY, "adaptive").withCommentReplaced(EARLIER_COMMENT, COMMENT)
                : next;
    }

    /** Migrates the result of an edit. An adoption, a replacement and an edit without effect leave the file alone. */
    static Revision madeExplicit(Revision base, Revision edited) {
        if (edited.text().equals(base.text()) && edited.key().equals(base.key())) {
            return edited;
        }
        ConfigText text = madeExplicit(base.text(), edited.text());
        boolean isRepeated = !text.equals(edited.text()) && NodeStore.isSameFile(text, base.text());
        return edited.with(isRepeated ? base.text() : text);
    }

    private static boolean reliesOnComment(ConfigText text) {
        return !hasKey(text) && text.contains(EARLIER_COMMENT);
    }

    private static boolean hasKey(ConfigText text) {
        return text.value("totem", KEY).or(() -> text.value("", "totem." + KEY)).isPresent();
    }
}
