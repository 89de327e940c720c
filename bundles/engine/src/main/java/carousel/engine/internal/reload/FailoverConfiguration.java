package carousel.engine.internal.reload;

import carousel.api.cmap.CmapValue;
import carousel.api.config.ClusterConfiguration;
import carousel.api.config.InterfaceConfiguration;
import carousel.api.config.NodeConfiguration;
import carousel.api.config.QuorumConfiguration;
import carousel.api.internal.config.FailureDetection;
import carousel.api.internal.knet.ConnectivitySettings;
import carousel.api.internal.totem.FailoverSettings;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;

/** Derives the settings of failure detection from the configuration. */
final class FailoverConfiguration {
    /** The cap on one node's votes, which keeps the sum of all votes within an int. */
    private static final long MAX_VOTES = 1 << 20;

    private FailoverConfiguration() {}

    static FailoverSettings forRing(ClusterConfiguration configuration) {
        FailureDetection detection = FailureDetection.of(configuration);
        if (isExactlyCorosync(configuration)) {
            return FailoverSettings.OFF;
        }
        // The quorum service reports the real votes. Without that service, all nodes count alike.
        Map<Integer, Integer> votes = new TreeMap<>();
        configuration.nodes().forEach(node -> votes.put(node.nodeId(), 1));
        FailoverSettings adaptive = new FailoverSettings(
                true,
                FailureDetection.baseTokenMillis(configuration),
                FailureDetection.ADAPTIVE.evictionMillis(configuration),
                number(configuration, EngineKeys.QUARANTINE_TIME.name(), EngineKeys.QUARANTINE_TIME.defaultNumber()),
                votes,
                votes.size());
        if (detection == FailureDetection.ADAPTIVE) {
            return adaptive;
        }
        Collection<InterfaceConfiguration> links = configuration.interfaces().values();
        FailoverSettings tolerant = adaptive.tolerant(
                configuration.totem(),
                links.stream()
                        .mapToLong(InterfaceConfiguration::pingIntervalMillis)
                        .min()
                        .orElse(0),
                links.stream()
                        .mapToLong(InterfaceConfiguration::pingTimeoutMillis)
                        .max()
                        .orElse(0));
        return detection == FailureDetection.TOLERANT ? tolerant : tolerant.onlyEarlyRetransmission();
    }

    /** Only the key turns off the additions that merely save time. */
    private static boolean isExactlyCorosync(ClusterConfiguration configuration) {
        return FailureDetection.COROSYNC.value().equals(configuration.keys().get(FailureDetection.KEY));
    }

    static ConnectivitySettings forLinks(ClusterConfiguration configuration) {
        return new ConnectivitySettings(
                !isExactlyCorosync(configuration),
                FailureDetection.baseTokenMillis(configuration),
                number(configuration, "totem.config_version", 0),
                digest(configuration),
                FailureDetection.of(configuration) != FailureDetection.COROSYNC);
    }

    /** Returns the pause that every ring tolerates. A ring with Corosync nodes can tolerate a longer one. */
    static long toleratedPauseMillis(ClusterConfiguration configuration) {
        return Math.min(
                FailureDetection.of(configuration).evictionMillis(configuration),
                configuration.totem().tokenMillis());
    }

    private static Map<Integer, Integer> votes(ClusterConfiguration configuration) {
        Map<Integer, Integer> votes = new TreeMap<>();
        for (NodeConfiguration node : configuration.nodes()) {
            long configured = configuration.quorum().nodeVotes().getOrDefault(node.nodeId(), 1L);
            votes.put(node.nodeId(), (int) Math.min(configured, MAX_VOTES));
        }
        return votes;
    }

    /** Returns the cluster's total votes for the digest, which must be the same in all releases. */
    private static int expectedVotes(QuorumConfiguration quorum, Map<Integer, Integer> votes) {
        long total = votes.values().stream().mapToLong(Integer::longValue).sum();
        QuorumConfiguration.Device device = quorum.device();
        if (device != null) {
            Long deviceVotes = device.votes();
            total += deviceVotes == null ? total - 1 : deviceVotes;
        }
        Long expected = quorum.expectedVotes();
        return (int) Math.min(expected == null ? total : Math.max(expected, total), Integer.MAX_VALUE);
    }

    /** Hashes the settings that must be equal on all nodes. The nodes compare hashes to report mismatches. */
    private static int digest(ClusterConfiguration configuration) {
        QuorumConfiguration quorum = configuration.quorum();
        Map<Integer, Integer> votes = votes(configuration);
        return String.join(
                        " ",
                        configuration.clusterName(),
                        votes.toString(),
                        configuration.totem().tokenMillis() + "+"
                                + configuration.totem().consensusMillis(),
                        quorum.provider() + "/" + expectedVotes(quorum, votes),
                        quorum.twoNode() + "/" + quorum.autoTieBreaker() + "/" + quorum.lastManStanding())
                .hashCode();
    }

    private static long number(ClusterConfiguration configuration, String key, long absent) {
        return configuration.map().get(key) instanceof CmapValue.IntegerValue value ? value.number() : absent;
    }
}
