package carousel.shell.internal.quorumtool;

import carousel.api.CorosyncException;
import carousel.api.cmap.Cmap;
import carousel.api.cmap.CmapMap;
import carousel.api.cmap.CmapValue;
import carousel.api.quorum.NodeVotes;
import carousel.api.quorum.QuorumState;
import carousel.api.quorum.QuorumTrack;
import carousel.api.quorum.Votequorum;
import carousel.api.quorum.VotequorumInfo;
import carousel.shell.internal.command.FailureMessages;
import carousel.shell.internal.command.Responses;
import carousel.shell.internal.command.Usage;
import carousel.text.command.CommandFailure;
import carousel.text.command.ToolOutput;
import carousel.text.json.Json;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Implements corosync-quorumtool, with the same output and exit statuses. */
final class Quorumtool {
    static final String VOTEQUORUM = "corosync_votequorum";

    private static final int NOT_QUORATE = 2;

    private final QuorumSources sources;

    /** The version that {@code -V} prints. */
    private final String version;

    private final InstantSource clock;
    private final ToolOutput output;

    Quorumtool(QuorumSources sources, String version, InstantSource clock, ToolOutput output) {
        this.sources = sources;
        this.version = version;
        this.clock = clock;
        this.output = output;
    }

    void run(QuorumtoolOptions options) throws CommandFailure, InterruptedException {
        switch (options.action()) {
            case STATUS -> status(options.format());
            case LIST -> list(options.format());
            case MONITOR -> monitor(options.format());
            case EXPECTED_VOTES -> setExpectedVotes(options.number());
            case VOTES -> setVotes(options.nodeId(), options.number());
            case UNREGISTER_DEVICE -> unregisterDevice();
            case VERSION -> output.line("quorumtool version: " + version);
            case USAGE -> output.line(Usage.QUORUMTOOL);
        }
    }

    private void status(QuorumtoolOptions.Format format) throws CommandFailure, InterruptedException {
        QuorumReport report = report(format);
        show(report, format);
        if (!report.state().quorate()) {
            throw new CommandFailure(NOT_QUORATE, "");
        }
    }

    private void show(QuorumReport report, QuorumtoolOptions.Format format) {
        if (format.json()) {
            output.line(Json.text(QuorumJson.status(report)));
        } else {
            QuorumText.status(report, format).forEach(output::line);
        }
    }

    private void list(QuorumtoolOptions.Format format) throws CommandFailure, InterruptedException {
        QuorumReport report = report(format);
        if (format.json()) {
            output.line(Json.text(QuorumJson.members(report)));
        } else {
            QuorumText.list(report, format).forEach(output::line);
        }
    }

    private void monitor(QuorumtoolOptions.Format format) throws CommandFailure, InterruptedException {
        if (provider().isEmpty()) {
            throw new CommandFailure("Quorum is not configured - cannot monitor");
        }
        Semaphore changes = new Semaphore(0);
        QuorumTrack track = sources.requiredQuorum().track(state -> changes.release());
        try {
            while (true) {
                changes.acquire();
                changes.drainPermits(); // coalesce a burst of changes into one report
                QuorumReport report = report(format);
                if (format.json()) {
                    output.line(Json.line(QuorumJson.status(report)));
                } else {
                    show(report, format);
                    output.line("");
                }
                if (output.out().checkError()) {
                    throw new CommandFailure(""); // the output pipe was closed
                }
            }
        } finally {
            track.close();
        }
    }

    private void setExpectedVotes(long expectedVotes) throws CommandFailure, InterruptedException {
        await(
                votequorum("You cannot change expected votes, corosync is not using votequorum")
                        .setExpectedVotes(expectedVotes),
                error -> "Unable to set expected votes: " + error);
    }

    private void setVotes(@Nullable Integer nodeId, long votes) throws CommandFailure, InterruptedException {
        Votequorum votequorum = votequorum("You cannot change node votes, corosync is not using votequorum");
        int target = nodeId == null ? localInfo(votequorum).node().nodeId() : nodeId;
        await(
                votequorum.setVotes(target, votes),
                error -> "Unable to set votes " + votes + " for nodeid: " + Integer.toUnsignedString(target) + ": "
                        + error);
    }

    /** Unregisters the quorum device, if one is registered. */
    private void unregisterDevice() throws CommandFailure, InterruptedException {
        Votequorum votequorum = votequorum("You cannot unregister quorum device, corosync is not using votequorum");
        VotequorumInfo own = await(votequorum.info(0), error -> "Unable to get quorum device info: " + error);
        if (own.node().device().registered()) {
            await(
                    votequorum.device().unregister(own.deviceName()),
                    error -> "Unable to unregister quorum device: " + error);
        }
    }

    private Votequorum votequorum(String otherProvider) throws CommandFailure, InterruptedException {
        if (!provider().equals(VOTEQUORUM)) {
            throw new CommandFailure(otherProvider);
        }
        return sources.requiredVotequorum();
    }

    private static VotequorumInfo localInfo(Votequorum votequorum) throws CommandFailure, InterruptedException {
        return await(votequorum.info(0), error -> "Unable to get node info: " + error);
    }

    private String provider() throws CommandFailure, InterruptedException {
        Cmap cmap = sources.requiredCmap();
        try {
            return cmap.get(CmapMap.ICMAP, "quorum.provider").get(Responses.TIMEOUT_SECONDS, TimeUnit.SECONDS)
                            instanceof CmapValue.StringValue provider
                    ? provider.text()
                    : "";
        } catch (TimeoutException e) {
            throw new CommandFailure("Cannot initialize CMAP service");
        } catch (ExecutionException e) {
            if (e.getCause() instanceof CorosyncException rejected) {
                return switch (rejected.status()) {
                    case NOT_EXIST -> "";
                    default -> throw new CommandFailure("Cannot initialize CMAP service");
                };
            }
            throw new CommandFailure(FailureMessages.of(e));
        }
    }

    private QuorumReport report(QuorumtoolOptions.Format format) throws CommandFailure, InterruptedException {
        String provider = provider();
        QuorumState state = sources.requiredQuorum().state();
        NodeNames names = NodeNames.of(sources.requiredCmap(), sources.requiredCfg(), format);
        VotequorumInfo votes = provider.equals(VOTEQUORUM) ? localInfo(sources.requiredVotequorum()) : null;
        List<QuorumReport.Node> nodes = new ArrayList<>();
        for (int member : state.members()) {
            nodes.add(new QuorumReport.Node(member, names.of(member), votes == null ? null : votesOf(member)));
        }
        switch (format.order()) {
            case ADDRESS -> {} // keep the order of the member list
            case NAME -> nodes.sort(Comparator.comparing(node -> String.join(", ", node.names())));
            case ID -> nodes.sort((one, other) -> Integer.compareUnsigned(one.nodeId(), other.nodeId()));
        }
        int nodeId = votes == null
                ? Responses.status(sources.node()).nodeId()
                : votes.node().nodeId();
        return new QuorumReport(clock.instant().atZone(ZoneId.systemDefault()), provider, nodeId, state, votes, nodes);
    }

    private NodeVotes votesOf(int nodeId) throws CommandFailure, InterruptedException {
        return await(
                        sources.requiredVotequorum().info(nodeId),
                        error -> "Unable to get node " + Integer.toUnsignedString(nodeId) + " info")
                .node();
    }

    private static <T> T await(CompletableFuture<T> future, Function<String, String> message)
            throws CommandFailure, InterruptedException {
        return Responses.await(
                future,
                Responses.TIMEOUT_SECONDS,
                message.apply("CS_ERR_TIMEOUT"),
                message.compose(Responses::errorName));
    }
}
