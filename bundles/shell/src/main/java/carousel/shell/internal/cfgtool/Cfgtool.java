package carousel.shell.internal.cfgtool;

import carousel.api.CorosyncStatus;
import carousel.api.cfg.Cfg;
import carousel.api.cfg.NodeLink;
import carousel.api.cfg.NodeState;
import carousel.api.cfg.ReloadResult;
import carousel.api.cfg.ShutdownMode;
import carousel.api.config.ConfigurationProblem;
import carousel.api.internal.config.AddressText;
import carousel.shell.internal.command.Responses;
import carousel.shell.internal.command.Usage;
import carousel.text.Printable;
import carousel.text.command.CommandFailure;
import carousel.text.command.ToolOutput;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Implements corosync-cfgtool, with the same output and exit statuses. */
final class Cfgtool {
    private static final int RELOAD_REJECTED = 7;
    private static final String KILL_REASON = "Killed by corosync-cfgtool";

    /** Well above the default of {@code cfg.shutdown_timeout}, the time that clients have to veto a shutdown. */
    private static final int SHUTDOWN_TIMEOUT_SECONDS = 60;

    private final Cfg cfg;
    private final ToolOutput output;

    Cfgtool(Cfg cfg, ToolOutput output) {
        this.cfg = cfg;
        this.output = output;
    }

    void run(CfgtoolOptions options) throws CommandFailure, InterruptedException {
        switch (options.action()) {
            case LINKS -> {
                if (options.json()) {
                    output.line(CfgtoolJson.links(states()));
                } else {
                    links(options.brief());
                }
            }
            case NODES -> {
                if (options.json()) {
                    output.line(CfgtoolJson.nodes(states()));
                } else {
                    nodes();
                }
            }
            case RELOAD -> reload(options.json());
            case REOPEN ->
                await(
                        cfg.reopenLogFiles(),
                        status -> "Could not reopen log files (error = CS_ERR_" + status.name() + ")");
            case KILL -> kill(options.nodeId());
            case ADDRESSES -> addresses(options.nodeId(), options.json());
            case SHUTDOWN -> shutDown(options.force());
            case USAGE -> output.line(Usage.CFGTOOL);
        }
    }

    private static <T> T await(CompletableFuture<T> future, Function<CorosyncStatus, String> message)
            throws CommandFailure, InterruptedException {
        return await(future, Responses.TIMEOUT_SECONDS, message);
    }

    /** Waits for a response. A timeout is reported as the status TRY_AGAIN. */
    private static <T> T await(CompletableFuture<T> future, int seconds, Function<CorosyncStatus, String> message)
            throws CommandFailure, InterruptedException {
        return Responses.await(
                future, seconds, message.apply(CorosyncStatus.TRY_AGAIN), e -> message.apply(e.status()));
    }

    private List<NodeState> states() throws CommandFailure, InterruptedException {
        return await(cfg.nodes(), status -> "Could not get the link status (error = CS_ERR_" + status.name() + ")");
    }

    /** Returns the local node's id, or 0 if it is not in the list. */
    static int localId(List<NodeState> states) {
        return states.stream()
                .filter(NodeState::local)
                .mapToInt(NodeState::nodeId)
                .findFirst()
                .orElse(0);
    }

    private void printHeader(List<NodeState> states) {
        String transport = states.isEmpty() ? "knet" : states.get(0).ringTransport();
        output.line("Local node ID " + Integer.toUnsignedString(localId(states)) + ", transport " + transport);
    }

    private void links(boolean brief) throws CommandFailure, InterruptedException {
        List<NodeState> states = states();
        printHeader(states);
        List<NodeLink> localLinks = states.stream()
                .filter(NodeState::local)
                .flatMap(node -> node.links().stream())
                .toList();
        for (NodeLink localLink : localLinks) {
            output.line("LINK ID " + localLink.linkNumber() + " "
                    + (states.get(0).usesKnet() ? localLink.transport() : ""));
            output.line("\taddr\t= " + localLink.localAddress());
            if (brief) {
                String status = states.stream()
                        .map(node -> status(node, localLink.linkNumber()))
                        .collect(Collectors.joining());
                output.line("\tstatus\t= " + status);
            } else {
                output.line("\tstatus:");
                states.forEach(node -> output.line(String.format(
                        Locale.ROOT,
                        "\t\tnodeid: %10s:\t%s",
                        Integer.toUnsignedString(node.nodeId()),
                        linkState(node, localLink.linkNumber()))));
            }
        }
    }

    private static Optional<NodeLink> link(NodeState node, int number) {
        return node.links().stream().filter(link -> link.linkNumber() == number).findFirst();
    }

    /** Returns {@code n} for the local node, or else the sum of 1 (enabled), 2 (connected) and 4 (dynamic link). */
    private static String status(NodeState node, int number) {
        if (node.local()) {
            return "n";
        }
        return link(node, number)
                .map(link -> (link.enabled() ? 1 : 0) + (link.connected() ? 2 : 0) + (link.dynamicConnected() ? 4 : 0))
                .map(String::valueOf)
                .orElse("0");
    }

    /** Returns the state of a node on a link, in corosync-cfgtool's wording. */
    static String linkState(NodeState node, int number) {
        if (node.local()) {
            return "localhost";
        }
        return link(node, number).filter(NodeLink::connected).isPresent() ? "connected" : "disconnected";
    }

    private void nodes() throws CommandFailure, InterruptedException {
        List<NodeState> states = states();
        printHeader(states);
        for (NodeState node : states) {
            if (!node.local() && (node.usesKnet() || node.reachable())) {
                output.line(
                        "nodeid: " + Integer.toUnsignedString(node.nodeId()) + (node.reachable() ? " reachable" : ""));
                node.links().stream().filter(NodeLink::enabled).forEach(link -> nodeLink(node, link));
                output.line("");
            }
        }
    }

    private void nodeLink(NodeState node, NodeLink link) {
        String path = node.usesKnet()
                ? link.transport() + " (" + link.localAddress() + "->" + link.remoteAddress() + ")"
                : " (" + link.remoteAddress() + ")";
        output.line("   LINK: " + link.linkNumber() + " " + path + " enabled" + (link.connected() ? " connected" : "")
                + " mtu: " + link.mtuBytes());
    }

    private void reload(boolean json) throws CommandFailure, InterruptedException {
        if (!json) {
            output.line("Reloading corosync.conf...");
        }
        ReloadResult result = await(
                cfg.reload(),
                Responses.RELOAD_TIMEOUT_SECONDS,
                status -> "Could not reload configuration. Error CS_ERR_" + status.name());
        if (json) {
            output.line(CfgtoolJson.reload(result));
        }
        if (!result.isApplied()) {
            output.error("Could not reload configuration. Error CS_ERR_INVALID_PARAM");
            result.problems().stream()
                    .map(ConfigurationProblem::toString)
                    .map(Printable::of)
                    .forEach(output::error);
            throw new CommandFailure(RELOAD_REJECTED, "");
        }
        if (!json) {
            output.line("Done");
        }
    }

    private void kill(int nodeId) throws CommandFailure, InterruptedException {
        output.line("Killing node " + Integer.toUnsignedString(nodeId));
        await(
                cfg.killNode(nodeId, KILL_REASON),
                status -> "Could not kill node (error = CS_ERR_" + status.name() + ")");
    }

    private void addresses(int nodeId, boolean json) throws CommandFailure, InterruptedException {
        List<String> addresses = await(
                        cfg.addresses(nodeId),
                        status -> "Could not get node address for nodeid " + Integer.toUnsignedString(nodeId))
                .stream()
                .map(AddressText::of)
                .toList();
        output.line(json ? CfgtoolJson.addresses(nodeId, addresses) : String.join(" ", addresses));
    }

    /** Requests a shutdown. Like corosync-cfgtool, exits with status 0 even if a client vetoes it. */
    private void shutDown(boolean force) throws CommandFailure, InterruptedException {
        output.line("Shutting down corosync");
        try {
            await(
                    cfg.tryShutdown(force ? ShutdownMode.REGARDLESS : ShutdownMode.REQUEST),
                    SHUTDOWN_TIMEOUT_SECONDS,
                    status -> "Could not shutdown (error = " + status.number() + ")");
        } catch (CommandFailure e) {
            output.error(e.message());
        }
    }
}
