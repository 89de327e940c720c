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

/** The section {@code quorum} and the votes of the nodelist, as an administrator writes them for all nodes, and writes them anew. */
public final class VoteFile {
    private static final int MAX_VOTES = 3;

    private final Supplier<QuorumConfiguration> administrator;
    private QuorumConfiguration current;

    /**
     * A file.
     *
     * @param administrator has the first text, and each that follows
     */
    public VoteFile(Supplier<QuorumConfiguration> administrator) {
        this.administrator = administrator;
        current = administrator.get();
    }

    /** Files by chance, of what promises that no two parts go on (V-1). */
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

    /** A section {@code quorum} without the features that let half a cluster go on, but for {@code two_node}. */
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
