package carousel.cluster.internal.command;

import carousel.api.internal.ApplicationStops;
import carousel.api.internal.RingEncryption;
import carousel.cluster.internal.ClusterComponent;
import carousel.cluster.internal.ManagedNode;
import carousel.cluster.internal.preview.SettingsDiff;
import carousel.cluster.internal.protocol.Change;
import carousel.cluster.internal.protocol.ChangeCoordinator;
import carousel.cluster.internal.protocol.ChangeOptions;
import carousel.cluster.internal.protocol.ChangeResult;
import carousel.cluster.internal.protocol.Edits;
import carousel.cluster.internal.protocol.HistoryEdits;
import carousel.cluster.internal.store.Bytes;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.ConfigText;
import carousel.cluster.internal.store.ListedNode;
import carousel.cluster.internal.store.NodeStore;
import carousel.cluster.internal.store.OtherManagers;
import carousel.cluster.internal.store.Revision;
import carousel.text.Printable;
import carousel.text.command.Caller;
import carousel.text.command.CommandFailure;
import carousel.text.command.CommandLine;
import carousel.text.json.Json;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs one subcommand that changes the configuration. No lock is held while it waits for its user. */
final class ChangeCommands {
    private static final Logger LOG = LoggerFactory.getLogger("CFG");
    private static final String NOTHING_CHANGED = "Nothing was changed.";

    /** Longer than any stop of an application, which its supervisor limits itself. */
    private static final Duration STOP_TIMEOUT = Duration.ofDays(2);

    private final CommandContext context;
    private final CommandLine line;
    private final Caller caller;
    private final ManagedNode node;
    private final HistoryEdits edits;
    private final ChangeOptions options;

    /** The lines that --json collects instead of printing them. */
    private final List<String> messages = new ArrayList<>();

    ChangeCommands(CommandContext context) throws ClusterException {
        this.context = context;
        line = context.line();
        caller = context.caller();
        node = context.component().node();
        context.component().requireOwnState();
        node.requireServer();
        edits = context.historyEdits();
        options = new ChangeOptions(line.has("--dry-run"), line.has("--force"), line.has("--overwrite"));
    }

    /** @param maintenance knows the modes and the stops, which matter to a change of the applications */
    void run(MaintenanceCommand maintenance) throws ClusterException, CommandFailure {
        ApplicationStops.Watch kills = ApplicationStops.Watch.NONE;
        if (List.of("apply", "edit", "rollback").contains(line.subcommand())) {
            maintenance.previewNotes().forEach(this::print);
            if (!options.isDryRun()) {
                kills = maintenance.watch(ApplicationStops::watchConfiguration);
            }
        }
        List<String> operands = line.operands();
        int localId = node.participant().nodeId();
        ChangeResult result = switch (line.subcommand()) {
            case "remove" -> make(change(base -> Edits.remove(base, operands, localId)));
            case "add-link" ->
                make(change(base ->
                        Edits.addLink(base, operands, line.value("--transport").orElse(null))));
            case "remove-link" -> {
                int link = (int) line.parseNumber("NUMBER", operands.get(0), 0, ListedNode.MAX_LINKS - 1);
                yield make(change(base -> Edits.removeLink(base, link)));
            }
            case "rotate-key" -> rotateKey();
            case "edit" -> edit();
            case "rollback" -> rollBack();
            case "apply" -> {
                ConfigText text = context.readText(operands.get(0));
                yield make(change(base -> edits.apply(base, text, options.isForced(), this::print)));
            }
            default -> throw new IllegalStateException("No code handles the subcommand " + line.subcommand());
        };
        StopWarnings warnings = new StopWarnings(kills.await(STOP_TIMEOUT));
        if (line.isJson()) {
            context.print(json(result, warnings));
        } else {
            warnings.lines().forEach(context::print);
        }
        if (warnings.problems().stream().anyMatch(ApplicationStops.Watch::isUnfinished)) {
            throw new CommandFailure("The change was made, but not all applications are known to have stopped. Check"
                    + " \"carousel cluster status\".");
        }
    }

    private void print(String text) {
        if (line.isJson()) {
            messages.add(text);
        } else {
            context.print(text);
        }
    }

    private Change change(ChangeCoordinator.Edit edit) {
        return change(edit, (line.subcommand() + " " + String.join(" ", line.operands())).strip());
    }

    private Change change(ChangeCoordinator.Edit edit, String action) {
        return Change.of(edit, options, caller.user(), action + (options.isForced() ? " --force" : ""));
    }

    /** Makes a change. On a terminal, a disruptive one is previewed first, and then made exactly as it was shown. */
    private ChangeResult make(Change change) throws ClusterException {
        if (!options.isDryRun()) {
            LOG.info("Running \"cluster {}\" for {}", Printable.of(change.action()), Printable.of(change.user()));
        }
        boolean asks = caller.hasTerminal() && !line.has("--yes");
        ChangeResult preview =
                node.change(asks ? change.with(Change.Condition.NOT_DISRUPTIVE) : change, this::print, this::print);
        if (preview.state() != ChangeResult.State.UNCONFIRMED) {
            return preview;
        }
        messages.forEach(message -> context.terminal().error(ClusterSyntax.printable(message)));
        if (!caller.confirm("This change can interrupt services. Make it?")) {
            throw new ClusterException("The change was not confirmed. " + NOTHING_CHANGED);
        }
        return node.change(change.with(Edits.confirmed(preview)), text -> {}, this::print);
    }

    private ChangeResult rotateKey() throws ClusterException {
        if (!context.component().isEncrypted()) {
            if (!options.isForced()) {
                throw new ClusterException("The ring is unencrypted, so a new key would not keep its messages secret. "
                        + NOTHING_CHANGED + " First " + RingEncryption.REMEDY
                        + ". To replace the key anyway, use --force.");
            }
            print(ClusterComponent.UNENCRYPTED_WARNING);
        }
        Bytes key = Bytes.random(new SecureRandom(), Revision.KEY_BYTES);
        return make(change(base -> base.withKey(key)));
    }

    private ChangeResult rollBack() throws ClusterException, CommandFailure {
        long version = line.operands().isEmpty()
                ? -1
                : line.parseNumber("VERSION", line.operands().get(0), 0, Long.MAX_VALUE);
        Revision seen = node.newest(false, NOTHING_CHANGED);
        Revision earlier = version < 0 ? edits.beforeLastSettingsChange(seen) : edits.version(seen, version);
        ChangeCoordinator.Edit edit = base -> edits.rollBack(Edits.unchangedSince(seen, base), earlier, this::print);
        return make(change(edit, "rollback " + earlier.text().version()).with(Change.Condition.ALL_MANAGED));
    }

    private ChangeResult edit() throws ClusterException {
        if (!caller.canEdit()) {
            throw new ClusterException("This session cannot run an editor. Run \"carousel cluster edit\" on a node, or"
                    + " edit a copy of corosync.conf and use \"carousel cluster apply\".");
        }
        Revision opened = node.newest(false, NOTHING_CHANGED);
        OtherManagers.checkHeader(opened.text(), "corosync.conf");
        byte[] content =
                NodeStore.localText(opened.text(), edits.keyFile()).bytes().array();
        while (true) {
            content = caller.edit(content).orElseThrow(() -> new ClusterException(NOTHING_CHANGED));
            try {
                ConfigText text = parse(content);
                return make(change(base -> edits.edit(base, opened, text)).with(Change.Condition.ALL_MANAGED));
            } catch (ClusterException e) {
                boolean canBeCorrected = !e.isUndecided()
                        && node.participant().committed().text().equals(opened.text());
                if (!canBeCorrected || !caller.hasTerminal()) {
                    throw e;
                }
                context.terminal().error(ClusterSyntax.printable(e.reason()));
                messages.clear();
                if (!caller.confirm("Edit the file again?")) {
                    throw new ClusterException("The edit was not applied.");
                }
            }
        }
    }

    private static ConfigText parse(byte[] content) throws ClusterException {
        try {
            return ConfigText.parse(new Bytes(content));
        } catch (IOException e) {
            throw new ClusterException("Cannot use the edited file: " + e.getMessage() + ". " + NOTHING_CHANGED);
        }
    }

    private String json(ChangeResult result, StopWarnings warnings) {
        record Outcome(ChangeResult.State result, long previousConfigVersion, long configVersion, boolean newKey) {}
        record EffectJson(String description, boolean disruptive) {}
        record Details(List<EffectJson> effects, List<String> messages) {}
        ConfigText before = result.base().text();
        ConfigText after = result.next().text();
        boolean hasNewKey = !result.base().key().equals(result.next().key());
        List<EffectJson> effects = result.effects().stream()
                .map(effect -> new EffectJson(effect.description(), effect.isDisruptive()))
                .toList();
        return Json.text(Json.merge(
                new Outcome(result.state(), before.version(), after.version(), hasNewKey),
                SettingsDiff.between(before, after),
                new Details(effects, messages),
                warnings.json()));
    }
}
