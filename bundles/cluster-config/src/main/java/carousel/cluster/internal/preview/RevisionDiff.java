package carousel.cluster.internal.preview;

import carousel.cluster.internal.store.NodeStore;
import carousel.cluster.internal.store.Revision;
import java.util.ArrayList;
import java.util.List;

/** Describes the step from one revision to another, in indented lines. */
public final class RevisionDiff {
    private RevisionDiff() {}

    /** Returns at least one line. A new key is mentioned only if both revisions have their keys. */
    public static List<String> lines(Revision before, Revision after) {
        List<String> lines = new ArrayList<>(
                SettingsDiff.between(before.text(), after.text()).lines());
        if (before.key().length() > 0
                && after.key().length() > 0
                && !before.key().equals(after.key())) {
            lines.add("  a new cluster key");
        }
        if (lines.isEmpty()) {
            lines.add(
                    NodeStore.isSameFile(before.text(), after.text()) ? "  no settings" : "  only comments or layout");
        }
        return lines;
    }
}
