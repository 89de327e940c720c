package carousel.itest.simulator;

import carousel.api.config.QuorumConfiguration;
import carousel.api.config.QuorumConfiguration.TieBreakerNode;
import java.util.Collection;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The {@code quorum} section and the nodelist's votes in the configuration file that all nodes share. The file changes
 * during a run.
 */
public final class VoteFile {
    private static final int MAX_VOTES = 3;

    private final Supplier<QuorumConfiguration> administrator;
    private QuorumConfiguration current;

    /**
     * Creates a file.
     *
     * @param administrator supplies the first configuration and each later one
     */
    public VoteFile(Supplier<QuorumConfiguration> administrator) {
        this.administrator = administrator;
        current = administrator.get();
    }

    /**
     * Returns a file with random configurations, all of which guarantee that at most one partition is quorate (V-1).
     */
    static VoteFile random(Collection<Integer> nodeIds, Random random) {
        return new VoteFile(() -> {
            boolean isUneven = random.nextInt(3) == 0;
            SortedMap<Integer, Long> votes = new TreeMap<>();
            nodeIds.forEach(id -> votes.put(id, isUneven ? random.nextInt(MAX_VOTES + 1) : 1L));
            votes.merge(votes.firstKey(), 1L, Math::max);
            long sum = votes.values().stream().mapToLong(Long::longValue).sum();
            Long expected = random.nextInt(4) == 0 ? Long.valueOf(sum + random.nextInt(3)) : null;
            return votes(votes, expected, random.nextInt(3) == 0, false);
        });
    }

    /** Returns a {@code quorum} section without options that make half a cluster quorate, except {@code two_node}. */
    public static QuorumConfiguration votes(
            SortedMap<Integer, Long> nodeVotes, @Nullable Long expectedVotes, boolean waitForAll, boolean twoNode) {
        return new QuorumConfiguration(
                QuorumConfiguration.Provider.VOTEQUORUM,
                expectedVotes,
                1,
                nodeVotes,
                twoNode,
                waitForAll,
                false,
                new TieBreakerNode(TieBreakerNode.Choice.LOWEST, List.of()),
                false,
                10_000,
                false,
                false,
                null);
    }

    QuorumConfiguration current() {
        return current;
    }

    void change() {
        current = administrator.get();
    }
}
