package carousel.sample.java;

import carousel.blocks.Candidacy;
import carousel.blocks.LeaderListener;
import carousel.blocks.LockHandle;
import carousel.embedded.ClusterNode;

/** Shows leader election: one process leads, and another takes over when that one stops or is cut off. */
public final class Leader implements LeaderListener {
    private final String name;

    private Leader(String name) {
        this.name = name;
    }

    /** Makes the node a candidate until the result is closed. */
    public static Candidacy join(ClusterNode node) {
        return node.leaderElection("bridge").join(new Leader(node.name()));
    }

    @Override
    public void elected(LockHandle leadership) {
        System.out.println(name + " leads, with the fencing token " + leadership.fencingToken());
    }

    @Override
    public void revoked(LockHandle leadership) {
        System.out.println(name + " no longer leads");
    }

    public static void main(String[] arguments) throws InterruptedException {
        try (ClusterNode node = SampleNode.parse(arguments).builder("crew").start()) {
            join(node);
            Thread.currentThread().join(); // Run until the JVM exits, which closes the node.
        }
    }
}
