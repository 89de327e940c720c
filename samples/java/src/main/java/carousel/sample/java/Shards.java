package carousel.sample.java;

import carousel.blocks.Candidacy;
import carousel.blocks.LeaderListener;
import carousel.blocks.LockHandle;
import carousel.embedded.ClusterNode;
import carousel.embedded.MemberListener;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Shows how to share work among the live members. The list of members decides which node should work on a shard. The
 * nodes learn of a change at different moments, so an election per shard ensures that only one does.
 */
public final class Shards implements MemberListener {
    public static final int COUNT = 12;

    private final ClusterNode node;
    private final int ownId;
    private final Set<Integer> owned = ConcurrentHashMap.newKeySet();

    /** Used only by the listener, whose calls never run concurrently. */
    private final Map<Integer, Candidacy> candidacies = new HashMap<>();

    private Shards(ClusterNode node) {
        this.node = node;
        ownId = node.id();
    }

    /** Takes this node's share of the shards, until the node closes. */
    public static Shards join(ClusterNode node) {
        Shards shards = new Shards(node);
        node.onMembersChange(shards);
        return shards;
    }

    /** Returns the shards that this node works on. */
    public Set<Integer> owned() {
        return new TreeSet<>(owned);
    }

    @Override
    public void membersChanged(SortedMap<Integer, String> members) {
        System.out.println("live members: " + members.values());
        for (int shard = 0; shard < COUNT; shard++) {
            if (!members.isEmpty() && preferredNode(shard, members.keySet()) == ownId) {
                candidacies.computeIfAbsent(shard, own -> node.leaderElection("shard-" + own).join(new Worker(own)));
            } else if (candidacies.containsKey(shard)) {
                candidacies.remove(shard).close();
            }
        }
    }

    /** Chooses by rendezvous hashing, so a change moves only the shards of the member that has joined or left. */
    private static int preferredNode(int shard, Collection<Integer> nodeIds) {
        return nodeIds.stream()
                .max(Comparator.comparingLong(id -> new SplittableRandom((long) id * COUNT + shard).nextLong()))
                .orElseThrow();
    }

    private final class Worker implements LeaderListener {
        private final int shard;

        Worker(int shard) {
            this.shard = shard;
        }

        @Override
        public void elected(LockHandle leadership) {
            owned.add(shard);
            System.out.println("working on shard " + shard + ", with the fencing token " + leadership.fencingToken());
        }

        @Override
        public void revoked(LockHandle leadership) {
            owned.remove(shard);
            System.out.println("stopped working on shard " + shard);
        }
    }

    public static void main(String[] arguments) throws InterruptedException {
        try (ClusterNode node = SampleNode.parse(arguments).builder("workers").start()) {
            join(node);
            Thread.currentThread().join(); // Run until the JVM exits, which closes the node.
        }
    }
}
