package carousel.cluster.internal.protocol;

import carousel.cluster.internal.preview.RevisionDiff;
import carousel.cluster.internal.preview.SettingsDiff;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.ClusterMember;
import carousel.cluster.internal.store.ConfigText;
import carousel.cluster.internal.store.ListedNode;
import carousel.cluster.internal.store.NodeStore;
import carousel.cluster.internal.store.Revision;
import carousel.cluster.internal.store.RevisionHistory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The edits that depend on earlier revisions. Their invariant is that no change undoes another one unnoticed.
 *
 * @param keyFile the local node's {@code totem.keyfile}, or an empty string
 */
public record HistoryEdits(RevisionHistory history, String keyFile) {
    /** Replaces the configuration with a file, unless that is a copy of an older version and the change not forced. */
    public Revision apply(Revision base, ConfigText given, boolean isForced, Consumer<String> warnings)
            throws ClusterException {
        ConfigText file = Edits.completed(base, given);
        Edits.checkVersion(file);
        boolean isOutdated = file.value("totem", "config_version").isPresent()
                && file.version() < base.text().version()
                && !NodeStore.isSameFile(file, base.text())
                && !NodeStore.isSameFile(ImpliedTimes.madeExplicit(base.text(), file), base.text())
                && !hasOnlyUnfinishedStepsSince(file.version(), base);
        if (isOutdated && !isForced) {
            throw new ClusterException(outdated(base, file)
                    + "\nMake your change again with \"carousel cluster edit\", or in a new copy of corosync.conf."
                    + " To apply the file as it is, use --force.");
        }
        Revision next = Edits.apply(base, file, keyFile);
        if (isOutdated) {
            warnings.accept("Warning: the file is based on config_version " + file.version()
                    + ", so it undoes the changes since.");
        } else {
            warnIfLastChangeIsUndone(base, file, warnings);
        }
        return next;
    }

    /** Returns whether no command has finished since a version, so that an interrupted one can be repeated. */
    private boolean hasOnlyUnfinishedStepsSince(long version, Revision base) {
        Optional<RevisionHistory.Entry> entry = history.entry(base.sequence());
        while (entry.isPresent()
                && entry.get().version() > version
                && entry.get().origin().hasLaterStep()) {
            entry = history.entry(entry.get().sequence() - 1);
        }
        return entry.isPresent() && entry.get().version() <= version;
    }

    /** Replaces the configuration with the result of editing a revision, unless the file has changed since. */
    public Revision edit(Revision base, Revision opened, ConfigText file) throws ClusterException {
        if (!base.text().equals(opened.text())) {
            throw new ClusterException(
                    outdated(base, file.withVersion(opened.text().version()))
                            + "\nRun \"carousel cluster edit\" again, and repeat your change.");
        }
        return Edits.apply(base, file, keyFile);
    }

    private String outdated(Revision base, ConfigText file) {
        List<String> lines = new ArrayList<>();
        lines.add("Nothing was changed, because the file is based on config_version " + file.version()
                + ", but the cluster has " + base.text().version() + ".");
        List<RevisionHistory.Entry> since = new ArrayList<>(history.entries(base));
        since.removeIf(entry -> entry.version() <= file.version());
        Collections.reverse(since);
        since.forEach(entry -> lines.add(
                "  config_version " + entry.version() + ": " + entry.origin().describe()));
        Optional<Revision> original = history.find(file.version(), base);
        if (original.isPresent()) {
            lines.add("Changes in the cluster since config_version " + file.version() + ":");
            lines.addAll(RevisionDiff.lines(original.get(), base));
            lines.add("Changes in the file since config_version " + file.version() + ":");
            lines.addAll(RevisionDiff.lines(original.get(), original.get().with(file)));
        } else {
            lines.add("That version is not in the history. The file would make these changes:");
            lines.addAll(RevisionDiff.lines(base, base.with(file)));
        }
        return String.join("\n", lines);
    }

    /** Recognises a likely old copy whose {@code config_version} was raised by hand or is missing. */
    private void warnIfLastChangeIsUndone(Revision base, ConfigText file, Consumer<String> warnings) {
        history.read(base.sequence() - 1).ifPresent(previous -> {
            List<String> lastChange =
                    SettingsDiff.between(previous.text(), base.text()).names();
            List<String> ownChange = SettingsDiff.between(previous.text(), file).names();
            if (!lastChange.isEmpty()
                    && !ownChange.isEmpty()
                    && Collections.disjoint(Set.copyOf(lastChange), ownChange)) {
                warnings.accept("Warning: the file undoes all of config_version "
                        + base.text().version() + " (" + base.origin().describe() + ").");
            }
        });
    }

    /** Returns the revision with a {@code config_version}. */
    public Revision version(Revision newest, long version) throws ClusterException {
        return history.find(version, newest)
                .orElseThrow(() -> new ClusterException("The history has no config_version " + version
                        + ". \"carousel cluster history\" lists the versions that are kept."));
    }

    /** Returns the revision before the last change of corosync.conf. */
    public Revision previous(Revision newest) throws ClusterException {
        return latest(
                newest, earlier -> earlier.text().version() != newest.text().version());
    }

    /** Returns the revision before the last change that a rollback can undo. */
    public Revision beforeLastSettingsChange(Revision newest) throws ClusterException {
        ConfigText current = ImpliedTimes.madeExplicit(newest.text(), newest.text());
        return latest(
                newest,
                earlier -> !SettingsDiff.between(
                                current, ImpliedTimes.madeExplicit(newest.text(), restored(newest, earlier)))
                        .isEmpty());
    }

    private Revision latest(Revision newest, Predicate<Revision> condition) throws ClusterException {
        Revision later = newest;
        for (long sequence = newest.sequence() - 1; sequence >= RevisionHistory.oldestSequence(newest); sequence--) {
            Optional<Revision> earlier = history.read(sequence);
            if (earlier.isEmpty()) {
                break; // Skipping it could undo two changes instead of one.
            }
            if (!later.origin().hasEarlierStep() && condition.test(earlier.get())) {
                return earlier.get();
            }
            later = earlier.get();
        }
        throw new ClusterException("The history does not have the configuration before the last change."
                + " \"carousel cluster history\" lists the versions that are kept.");
    }

    /** Restores the settings of an earlier revision. The nodes, their TLS keys and the cluster key stay. */
    public Revision rollBack(Revision base, Revision earlier, Consumer<String> notices) throws ClusterException {
        notices.accept("Rolling back to the settings of config_version "
                + earlier.text().version() + " (" + earlier.origin().describe() + ").");
        if (!hasSameNodes(base, earlier)) {
            notices.accept(
                    "The nodes have changed since, so the nodelist, expected_votes and two_node stay as they are.");
        }
        ConfigText text = NodeStore.localText(restored(base, earlier), keyFile);
        return Edits.apply(base, text.withVersion(base.text().version()), keyFile);
    }

    private static ConfigText restored(Revision base, Revision earlier) {
        if (hasSameNodes(base, earlier)) {
            return earlier.text();
        }
        ConfigText text = earlier.text().withSectionsOf(base.text(), "nodelist");
        for (int link : Edits.links(earlier)) {
            text = Edits.links(base).contains(link) ? text : Edits.withoutLink(text, link);
        }
        for (String key : List.of("expected_votes", "two_node")) {
            Optional<String> value = base.text().value("quorum", key);
            text = value.isPresent() ? text.with("quorum", key, value.get()) : text.without("quorum", key);
        }
        return text;
    }

    /** Returns whether no node has joined, left or moved, so that the earlier nodelist describes the same machines. */
    private static boolean hasSameNodes(Revision base, Revision earlier) {
        if (!Set.copyOf(base.nodeIds()).equals(Set.copyOf(earlier.nodeIds()))
                || !joining(base).equals(joining(earlier))) {
            return false;
        }
        for (ListedNode old : ListedNode.all(earlier.text())) {
            ListedNode now = base.node(old.id());
            if (old.addresses().entrySet().stream()
                    .anyMatch(link ->
                            !link.getValue().equals(now.addresses().getOrDefault(link.getKey(), link.getValue())))) {
                return false;
            }
        }
        return true;
    }

    private static List<Integer> joining(Revision revision) {
        return revision.members().stream()
                .filter(member -> member.role() == ClusterMember.Role.JOINING)
                .map(ClusterMember::id)
                .toList();
    }
}
