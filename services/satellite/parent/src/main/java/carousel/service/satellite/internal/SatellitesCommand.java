package carousel.service.satellite.internal;

import carousel.api.CorosyncException;
import carousel.api.config.ClusterConfiguration;
import carousel.api.node.Node;
import carousel.api.satellite.SatelliteOverview;
import carousel.api.satellite.SatelliteStatus;
import carousel.common.log.Futures;
import carousel.satellite.link.LinkSecurity;
import carousel.service.satellite.internal.config.SatelliteSettings;
import carousel.service.satellite.internal.config.SharedFile;
import carousel.service.satellite.internal.roster.RosterMessage;
import carousel.service.satellite.internal.roster.RosterMessage.Kind;
import carousel.text.command.CommandFailure;
import carousel.text.command.CommandLine;
import carousel.text.json.Json;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.felix.service.command.Descriptor;
import org.osgi.framework.Bundle;
import org.osgi.framework.FrameworkUtil;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;

/** The shell command {@code carousel:satellites}. */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = SatellitesCommand.class,
        property = {"osgi.command.scope=carousel", "osgi.command.function=satellites"})
public final class SatellitesCommand {
    private static final String HELP = """
            Lists the satellites, or assigns them to parents.

            Usage:
              satellites [list] [--json]          List each satellite's parent, or why it has none.
              satellites status [--json]          Show the parents, rebalancing and certificates.
              satellites spares [--json]          Count this node's connections for failover.
              satellites config                   Print the corosync.conf that all satellites share. It has no secret.
              satellites move SATELLITE PARENT    Move a satellite to a parent, and pin it there.
              satellites unpin SATELLITE          Let rebalancing move a satellite again.
              satellites drain PARENT             Move all satellites off a parent, and give it no more.
              satellites resume PARENT            Let a drained parent take satellites again.
              satellites spread                   Remove all pins, and even out the satellites now.

            SATELLITE and PARENT are node ids. A move loses no message, unless the satellite or a parent
            runs release 0.8.0. Each request waits for its result, and fails with the names of the
            satellites that could not move.

            Options:
              --json  Print JSON.

            Examples:
              satellites move 1001 3
              satellites drain 2""";
    private static final long TIMEOUT_SECONDS = 5;

    /** The service ends the wait much earlier if the satellites stop moving. */
    private static final long MOVES_TIMEOUT_SECONDS = 3600;

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final int MAX_UNPIN_POLLS = 300;

    private static final long MAX_NODE_ID = 0xFFFF_FFFFL;

    private record SparesJson(int ready, int wanted) {}

    private final SatellitesComponent service;
    private final Node node;

    @Activate
    public SatellitesCommand(@Reference ParentComponent parent, @Reference Node node) {
        this.node = node;
        service = new SatellitesComponent(parent);
    }

    @Descriptor(HELP)
    public String satellites(String... arguments) throws CommandFailure, InterruptedException {
        CommandLine line = CommandLine.parse(HELP, arguments);
        if (line.isHelp()) {
            return HELP;
        }
        return switch (line.subcommand()) {
            case "spares" -> spares(line.isJson());
            case "config" -> sharedFile();
            case "move" ->
                awaitMoves(
                        RosterMessage.of(Kind.MOVE, id(line, "PARENT", 1), List.of(id(line, "SATELLITE", 0))),
                        "the satellite has moved");
            case "unpin" -> unpin(id(line, "SATELLITE", 0));
            case "drain" ->
                awaitMoves(
                        RosterMessage.of(Kind.DRAIN, id(line, "PARENT", 0), List.of()),
                        "the parent has no satellites left");
            case "resume" ->
                awaitMoves(
                        RosterMessage.of(Kind.RESUME, id(line, "PARENT", 0), List.of()),
                        "the parent accepts satellites again");
            case "spread" -> awaitMoves(RosterMessage.of(Kind.SPREAD, 0, List.of()), "the satellites are spread");
            default -> overview(line);
        };
    }

    /** Returns the values that the Tab key offers for a placeholder of the help text. */
    public List<String> complete(String placeholder) throws InterruptedException {
        try {
            SatelliteOverview overview = await(service.overview());
            Stream<Integer> ids = placeholder.equals("PARENT")
                    ? overview.parents().stream().map(SatelliteOverview.Parent::nodeId)
                    : overview.satellites().stream().map(SatelliteStatus::nodeId);
            return ids.map(id -> Integer.toUnsignedString(id)).toList();
        } catch (CommandFailure e) {
            return List.of(); // the command itself reports why
        }
    }

    private String overview(CommandLine line) throws CommandFailure, InterruptedException {
        OverviewText text = new OverviewText(await(service.overview()), Instant.now());
        if (line.isJson()) {
            return text.json();
        }
        if (!line.subcommand().equals("status")) {
            return text.list(release());
        }
        return text.status() + (await(service.hasSeveralAnchors()) ? "\n" + text.credentials() : "") + renewal();
    }

    private String renewal() throws CommandFailure, InterruptedException {
        int count = await(service.outdatedCount());
        return count == 0 ? "" : "\nconnections of this node with previous credentials: " + count;
    }

    private String sharedFile() throws CommandFailure, InterruptedException {
        ClusterConfiguration configuration = await(node.configuration());
        if (SatelliteSettings.of(configuration).satellites().isEmpty()) {
            throw new CommandFailure(
                    "This node has no satellites. Add them to the section satellites of the ring first.");
        }
        try {
            LinkSecurity.of(configuration, LinkSecurity.Role.PARENT);
        } catch (IOException | GeneralSecurityException e) {
            // The file would name no credentials, or tell the administrator to copy the cluster key.
            throw new CommandFailure("This node cannot be a parent: " + e.getMessage());
        }
        return SharedFile.of(configuration.keys(), configuration.totem().tokenMillis());
    }

    private String spares(boolean isJson) throws CommandFailure, InterruptedException {
        Connections.StandbyCount count = await(service.standbyCount());
        return isJson
                ? Json.text(new SparesJson(count.ready(), count.wanted()))
                : "spare connections to " + count.ready() + " of " + count.wanted() + " satellites";
    }

    private static int id(CommandLine line, String name, int index) throws CommandFailure {
        return (int) line.parseNumber(name, line.operands().get(index), 1, MAX_NODE_ID);
    }

    private String unpin(int satellite) throws CommandFailure, InterruptedException {
        await(service.unpin(satellite).thenApply(_ -> true));
        for (int poll = 0; poll < MAX_UNPIN_POLLS; poll++) {
            if (await(service.overview()).satellites().stream()
                    .noneMatch(each -> each.nodeId() == satellite && each.pinnedParentId() != 0)) {
                return "the satellite is not pinned";
            }
            Thread.sleep(POLL_INTERVAL);
        }
        throw new CommandFailure("The parents have not received the request yet. It may still take effect.");
    }

    private String awaitMoves(RosterMessage request, String success) throws CommandFailure, InterruptedException {
        Set<Integer> lossy = await(service.nodesWithLossyMoves());
        SatelliteOverview before = await(service.overview());
        try {
            await(service.submitAndWait(request).thenApply(_ -> true), MOVES_TIMEOUT_SECONDS);
        } catch (CommandFailure e) {
            throw new CommandFailure(e.getMessage() + gapsSince(before, lossy)); // Other satellites may have moved.
        }
        return success + gapsSince(before, lossy);
    }

    private String gapsSince(SatelliteOverview before, Set<Integer> lossy) throws CommandFailure, InterruptedException {
        return lossy.isEmpty()
                ? ""
                : new OverviewText(await(service.overview()), Instant.now()).gapsSince(before, lossy);
    }

    private static <T> T await(CompletableFuture<T> result) throws CommandFailure, InterruptedException {
        return await(result, TIMEOUT_SECONDS);
    }

    private static <T> T await(CompletableFuture<T> result, long timeoutSeconds)
            throws CommandFailure, InterruptedException {
        return Futures.await(
                result,
                Duration.ofSeconds(timeoutSeconds),
                cause -> new CommandFailure(
                        cause instanceof CorosyncException
                                ? String.valueOf(cause.getMessage())
                                : "The command failed: " + cause),
                () -> new CommandFailure("The node did not respond within " + timeoutSeconds + " s."));
    }

    private static String release() {
        Bundle bundle = FrameworkUtil.getBundle(SatellitesCommand.class);
        return bundle == null ? "" : bundle.getVersion().toString();
    }
}
