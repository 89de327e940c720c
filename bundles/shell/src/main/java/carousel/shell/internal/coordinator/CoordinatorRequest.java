package carousel.shell.internal.coordinator;

import carousel.text.Printable;
import carousel.text.command.CommandFailure;
import carousel.text.command.CommandLine;
import carousel.text.command.ToolOutput;
import carousel.text.json.Json;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import javax.management.openmbean.CompositeData;

/**
 * One call of the command {@code coordinator}.
 *
 * @param directory the base of relative file names
 */
record CoordinatorRequest(CommandLine line, Path directory) {
    private static final int UNAVAILABLE = 2;
    private static final long MAX_NODE_ID = 0xFFFF_FFFFL;

    void run(ToolOutput output) throws CommandFailure {
        List<ManagedCoordinator> selected = select();
        if (line.subcommand().equals("status")) {
            printStatus(selected, output);
        } else if (selected.size() > 1) {
            throw new CommandFailure(
                    "Several coordinators are open. Select one with --group and --index: " + describe(selected) + ".");
        } else {
            output.line(runOn(selected.get(0)));
        }
    }

    /** Runs a subcommand that needs exactly one coordinator, and returns its output. */
    private String runOn(ManagedCoordinator coordinator) throws CommandFailure {
        return switch (line.subcommand()) {
            case "members" ->
                CoordinatorText.members(coordinator.attribute("Members", CompositeData[].class), line.isJson());
            case "locks" -> CoordinatorText.locks(coordinator.call(CompositeData[].class, "listLocks"), line.isJson());
            case "release" -> release(coordinator);
            case "add", "remove" -> changeVoters(coordinator);
            case "backup" -> transfer(coordinator, "backup", "Wrote %d entries to %s.");
            case "restore" -> {
                requireForce("This replaces all maps and counters on all nodes, and all holders lose their locks.");
                yield transfer(coordinator, "restore", "Restored %d entries from %s.");
            }
            case "continue" -> {
                requireForce("This continues with the newest reachable state, which may undo completed writes.");
                coordinator.invoke("continueAfterLoss", coordinator.nodeId());
                yield confirmation(Map.of("continued", true), "The group continues.");
            }
            case "start-empty" -> {
                requireForce("This begins an empty state. A node that returns with the earlier one cannot join it.");
                coordinator.invoke("startEmpty", coordinator.nodeId());
                yield confirmation(Map.of("started", true), "The group has begun an empty state.");
            }
            case "recover" -> recover(coordinator);
            default -> throw new IllegalStateException("Unknown subcommand " + line.subcommand());
        };
    }

    private List<ManagedCoordinator> select() throws CommandFailure {
        long index = line.number("--index", 1, Integer.MAX_VALUE, 0);
        List<ManagedCoordinator> open = ManagedCoordinator.all();
        if (open.isEmpty()) {
            throw new CommandFailure("No bundle on this node has opened a coordinator.");
        }
        List<ManagedCoordinator> selected = open.stream()
                .filter(each -> line.value("--group").map(each.group()::equals).orElse(true))
                .filter(each -> index == 0 || each.index() == index)
                .toList();
        if (selected.isEmpty()) {
            throw new CommandFailure("No such coordinator is open. This node has: " + describe(open) + ".");
        }
        return selected;
    }

    private static String describe(List<ManagedCoordinator> coordinators) {
        return coordinators.stream()
                .map(each -> "\"" + Printable.of(each.group()) + "\" (index " + each.index() + ")")
                .collect(Collectors.joining(", "));
    }

    private void printStatus(List<ManagedCoordinator> coordinators, ToolOutput output) throws CommandFailure {
        List<CoordinatorText.Status> statuses = new ArrayList<>();
        for (ManagedCoordinator each : coordinators) {
            statuses.add(new CoordinatorText.Status(
                    each.group(), each.index(), each.nodeId(), each.attribute("Status", CompositeData.class)));
        }
        output.line(CoordinatorText.statuses(statuses, line.isJson()));
        if (!statuses.stream().allMatch(CoordinatorText.Status::isAvailable)) {
            throw new CommandFailure(UNAVAILABLE, "");
        }
    }

    private String release(ManagedCoordinator coordinator) throws CommandFailure {
        String name = line.operands().get(0);
        long token = token(line.operands().get(1));
        requireForce("The holder may still be running, and the next request gets the lock.");
        String lock = "\"" + Printable.of(name) + "\"";
        if (!coordinator.call(Boolean.class, "forceRelease", name, token)) {
            throw new CommandFailure(
                    lock + " has no holder with the token " + token + ". Run \"coordinator locks\" for the holders.");
        }
        return confirmation(Map.of("released", name), "Released " + lock + ".");
    }

    /** Tokens can have more digits than {@link CommandLine#parseNumber} accepts. */
    @SuppressWarnings("UnusedException") // The usage error says all that the exception does.
    private long token(String text) throws CommandFailure {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw line.usageError("invalid value \"" + text + "\" for TOKEN, expected a fencing token");
        }
    }

    private String changeVoters(ManagedCoordinator coordinator) throws CommandFailure {
        long nodeId = line.parseNumber("NODEID", line.operands().get(0), 1, MAX_NODE_ID);
        if (line.subcommand().equals("add")) {
            coordinator.invoke("addMember", nodeId, ""); // A node's addresses are in corosync.conf.
            return confirmation(Map.of("added", nodeId), "Node " + nodeId + " is a voter.");
        }
        coordinator.invoke("removeMember", nodeId);
        return confirmation(Map.of("removed", nodeId), "Node " + nodeId + " is not a voter.");
    }

    private String transfer(ManagedCoordinator coordinator, String operation, String format) throws CommandFailure {
        String file = file(line.operands().get(0));
        CompositeData backup = coordinator.call(CompositeData.class, operation, file);
        return line.isJson()
                ? CoordinatorText.backup(file, backup)
                : format.formatted(backup.get("entries"), Printable.of(file));
    }

    @SuppressWarnings("UnusedException") // The usage error says all that the exception does.
    private String file(String name) throws CommandFailure {
        try {
            return directory.resolve(name).toString();
        } catch (InvalidPathException e) {
            throw line.usageError("invalid file name \"" + name + "\": " + e.getReason());
        }
    }

    private String recover(ManagedCoordinator coordinator) throws CommandFailure {
        requireForce("This makes this node the only voter, and may undo completed writes. The other voters must"
                + " never start again with their data.");
        long nodeId = coordinator.nodeId();
        coordinator.invoke("forceRecovery", nodeId);
        return confirmation(Map.of("recovered", nodeId), "Node " + nodeId + " is the only voter.");
    }

    private void requireForce(String consequence) throws CommandFailure {
        if (!line.has("--force")) {
            throw new CommandFailure(consequence + " Repeat the command with --force to confirm.");
        }
    }

    private String confirmation(Map<String, Object> json, String text) {
        return line.isJson() ? Json.text(json) : text;
    }
}
