package carousel.cluster.internal.command;

import carousel.cluster.internal.ManagedNode;
import carousel.cluster.internal.preview.RevisionDiff;
import carousel.cluster.internal.preview.SettingsDiff;
import carousel.cluster.internal.protocol.Edits;
import carousel.cluster.internal.store.Backup;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.NodeStore;
import carousel.cluster.internal.store.Origin;
import carousel.cluster.internal.store.RestoredSection;
import carousel.cluster.internal.store.Revision;
import carousel.cluster.internal.store.RevisionHistory;
import carousel.text.TextTable;
import carousel.text.command.CommandLine;
import carousel.text.json.Json;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs one of the subcommands that read the configuration and its history: history, diff and backup. */
final class HistoryCommands {
    private final CommandContext context;
    private final CommandLine line;
    private final NodeStore store;
    private final RevisionHistory history;
    private final String localName;
    private final Revision newest;

    HistoryCommands(CommandContext context) throws ClusterException {
        this.context = context;
        line = context.line();
        store = context.component().store();
        ManagedNode node = context.component().node();
        history = node.participant().history();
        newest = node.newest(line.has("--force"), "To use this node's own copy, add --force.");
        localName = newest.name(node.participant().nodeId());
    }

    void history() {
        record Entry(long configVersion, String time, String node, String user, String command) {}
        record History(long configVersion, List<Object> history) {}
        TextTable table = new TextTable("Version", "Time", "Node", "User", "Command");
        List<Object> list = new ArrayList<>();
        for (RevisionHistory.Entry entry : history.entries(newest)) {
            Origin origin = entry.origin();
            if (origin.isKnown()) {
                table.row(entry.version(), origin.time(), origin.node(), origin.user(), origin.action());
                list.add(new Entry(entry.version(), origin.time(), origin.node(), origin.user(), origin.action()));
            } else {
                table.row(entry.version(), "-", "-", "-", "(made or passed on by Carousel 0.3.0)");
                list.add(Map.of("config_version", entry.version()));
            }
        }
        context.print(
                line.isJson()
                        ? Json.text(new History(newest.text().version(), list))
                        : table.toString().stripTrailing());
    }

    /** One side of a comparison: a version from the history, or a file. */
    private record Side(String name, Revision revision, boolean isFile) {
        static Side of(Revision revision) {
            return new Side("config_version " + revision.text().version(), revision, false);
        }

        Map<String, Object> json() {
            return isFile
                    ? Map.of("file", name)
                    : Map.of("config_version", revision.text().version());
        }
    }

    void diff() throws ClusterException {
        List<String> operands = line.operands();
        Side first = operands.isEmpty() ? Side.of(context.historyEdits().previous(newest)) : side(operands.get(0));
        Side second = operands.size() == 2 ? side(operands.get(1)) : Side.of(newest);
        // A single file is a proposal, so it is the new side.
        boolean isReversed = operands.size() == 1 && first.isFile();
        Side old = isReversed ? second : first;
        Side now = isReversed ? first : second;
        if (line.isJson()) {
            SettingsDiff diff =
                    SettingsDiff.between(old.revision().text(), now.revision().text());
            context.print(Json.text(Json.merge(Map.of("old", old.json()), Map.of("new", now.json()), diff)));
            return;
        }
        context.print("Changes from " + old.name() + " to " + now.name() + ":");
        RevisionDiff.lines(old.revision(), now.revision()).forEach(context::print);
    }

    private Side side(String operand) throws ClusterException {
        return operand.matches("[0-9]{1,18}")
                ? Side.of(context.historyEdits().version(newest, Long.parseLong(operand)))
                : new Side(operand, newest.with(Edits.completed(newest, context.readText(operand))), true);
    }

    void backup(Backup.@Nullable Modes modes) throws ClusterException {
        Path file = context.file(line.operands().get(0));
        Origin origin = Origin.now(localName, context.caller().user(), "backup");
        Backup backup = Backup.of(origin, newest, store.isAdopted(), history, modes);
        backup.save(file, line.has("--overwrite"));
        List<String> others = Stream.of("secretfile", "extra_secretfile", "certfile", "keyfile", "cafile")
                .flatMap(key -> newest.text().value("satellites", key).stream())
                .toList();
        if (line.isJson()) {
            record Written(
                    String file,
                    String cluster,
                    long configVersion,
                    int earlierVersions,
                    boolean hasModes,
                    List<String> notIncluded) {}
            context.print(Json.text(new Written(
                    file.toString(),
                    newest.text().clusterName(),
                    newest.text().version(),
                    backup.earlier().size(),
                    modes != null,
                    others)));
            return;
        }
        context.print("Wrote config_version " + newest.text().version() + " and "
                + backup.earlier().size() + " earlier versions to " + file + ".");
        if (modes == null && !RestoredSection.singletons(newest.text()).isEmpty()) {
            context.print("Warning: this node does not know the current maintenance modes, so a restore of this backup"
                    + " disables all singletons.");
        }
        if (!others.isEmpty()) {
            context.print("Save these files of the satellites' parents too: " + String.join(", ", others) + ".");
        }
        context.print("It has no cluster key, but may have passwords. Keep it secret, and outside the cluster."
                + " \"carousel cluster restore\" rebuilds the cluster from it.");
    }
}
