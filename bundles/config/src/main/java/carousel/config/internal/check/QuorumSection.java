package carousel.config.internal.check;

import carousel.api.config.QuorumConfiguration;
import carousel.api.config.QuorumConfiguration.Device;
import carousel.api.config.QuorumConfiguration.TieBreakerNode;
import carousel.config.internal.grammar.ConfigurationKeys;
import carousel.config.internal.grammar.InvalidLineException;
import carousel.config.internal.grammar.NumberType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the {@code quorum} section into typed settings (config reference 4.4, 4.5). */
final class QuorumSection {
    private static final String PREFIX = "quorum.";
    /** Matches the next number in a list separated by spaces or tabs. */
    private static final Pattern LEADING_NUMBER = Pattern.compile("\\G[ \t]*([0-9]+)");

    private final ConfigurationKeys keys;

    QuorumSection(ConfigurationKeys keys) {
        this.keys = keys;
    }

    QuorumConfiguration read(List<NodeEntry> nodes) {
        return new QuorumConfiguration(
                switch (keys.text("quorum.provider", "")) {
                    case "corosync_votequorum" -> QuorumConfiguration.Provider.VOTEQUORUM;
                    case "corosync_ykd" -> QuorumConfiguration.Provider.YKD;
                    default -> QuorumConfiguration.Provider.NONE;
                },
                expectedVotes(),
                keys.number("quorum.votes", 1),
                nodeVotes(nodes),
                isSet("two_node"),
                number("wait_for_all") == null ? null : (Boolean) isSet("wait_for_all"),
                isSet("auto_tie_breaker"),
                tieBreakerNode(),
                isSet("last_man_standing"),
                keys.number("quorum.last_man_standing_window", 10_000),
                isSet("allow_downscale"),
                isSet("expected_votes_tracking"),
                device());
    }

    /** Returns expected_votes, or null if it is absent or 0. The nodelist's votes apply in that case. */
    private @Nullable Long expectedVotes() {
        Long votes = number("expected_votes");
        return votes == null || votes == 0 ? null : votes;
    }

    private @Nullable Long number(String name) {
        return keys.text(PREFIX + name) == null ? null : (Long) keys.number(PREFIX + name, 0);
    }

    private boolean isSet(String name) {
        return keys.number(PREFIX + name, 0) != 0;
    }

    private SortedMap<Integer, Long> nodeVotes(List<NodeEntry> nodes) {
        SortedMap<Integer, Long> votes = new TreeMap<>();
        for (NodeEntry node : nodes) {
            if (node.nodeId() != 0) {
                votes.put((int) node.nodeId(), keys.number("nodelist.node." + node.position() + ".quorum_votes", 1));
            }
        }
        return Collections.unmodifiableSortedMap(votes);
    }

    private TieBreakerNode tieBreakerNode() {
        String text = keys.text("quorum.auto_tie_breaker_node", "lowest");
        return switch (text) {
            case "lowest" -> new TieBreakerNode(TieBreakerNode.Choice.LOWEST, List.of());
            case "highest" -> new TieBreakerNode(TieBreakerNode.Choice.HIGHEST, List.of());
            default -> new TieBreakerNode(TieBreakerNode.Choice.LIST, leadingIds(text));
        };
    }

    /**
     * Parses node ids up to the first non-number, as Corosync does: {@code 1,2,3} means only node 1. An empty result
     * disables the tie breaker.
     */
    private static List<Integer> leadingIds(String text) {
        List<Integer> nodeIds = new ArrayList<>();
        Matcher number = LEADING_NUMBER.matcher(text);
        while (number.find()) {
            try {
                long nodeId = NumberType.U32.parse("", number.group(1)).number();
                if (nodeId == 0) {
                    break;
                }
                nodeIds.add((int) nodeId);
            } catch (InvalidLineException e) {
                break; // too large for a node id
            }
        }
        return List.copyOf(nodeIds);
    }

    private @Nullable Device device() {
        String model = keys.text("quorum.device.model");
        return model == null || model.isEmpty()
                ? null
                : new Device(
                        model,
                        number("device.votes"),
                        keys.number("quorum.device.timeout", 10_000),
                        keys.number("quorum.device.sync_timeout", 30_000),
                        number("device.master_wins") == null ? null : (Boolean) isSet("device.master_wins"));
    }
}
