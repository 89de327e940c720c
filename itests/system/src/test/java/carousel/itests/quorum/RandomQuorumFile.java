package carousel.itests.quorum;

import java.time.Duration;
import java.util.Random;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The section {@code quorum} and the nodelist of a random corosync.conf. Nodes beyond those that run are in the list for their votes.
 * Left out is what Corosync does otherwise, as docs/reference/corosync-differences.md says:
 * {@code allow_downscale} and {@code expected_votes_tracking}.
 */
final class RandomQuorumFile {
    private static final int MORE_NODES = 3;

    /** How long last men stand before they are counted. */
    static final Duration WINDOW = Duration.ofSeconds(1);

    private final Random random;
    private final int running;

    /**
     * @param running nodes 1 to this one run
     */
    RandomQuorumFile(Random random, int running) {
        this.random = random;
        this.running = running;
    }

    static boolean countsLastMen(String file) {
        return file.contains("last_man_standing_window");
    }

    private boolean oneOf(int many) {
        return random.nextInt(many) == 0;
    }

    /** What nodes start with: no combination that a start refuses. */
    String forStart() {
        StringJoiner quorum = new StringJoiner("\n\t");
        boolean breaksTies = oneOf(2);
        boolean lastManStanding = oneOf(4);
        if (breaksTies) {
            quorum.add("auto_tie_breaker: 1").add("auto_tie_breaker_node: " + tieBreakerNode());
        }
        if (lastManStanding) {
            quorum.add("last_man_standing: 1").add("last_man_standing_window: " + WINDOW.toMillis());
        }
        if ((lastManStanding && breaksTies) || oneOf(4)) {
            quorum.add("wait_for_all: 1");
        } else if (oneOf(4)) {
            quorum.add("wait_for_all: 0");
        }
        boolean twoNode = addTwoNode(quorum);
        if (!twoNode && !breaksTies && !lastManStanding && oneOf(3)) {
            addDevice(quorum, 1 + random.nextInt(2));
        }
        return text(quorum);
    }

    /** What a running node may find in its file, impossible combinations included. */
    String forReload() {
        StringJoiner quorum = new StringJoiner("\n\t");
        addTwoNode(quorum);
        if (oneOf(4)) {
            quorum.add("expected_votes: " + random.nextInt(running + MORE_NODES + 2));
        }
        if (oneOf(4)) {
            quorum.add("wait_for_all: " + random.nextInt(2));
        }
        if (oneOf(4)) {
            quorum.add("auto_tie_breaker: " + random.nextInt(2));
        }
        if (oneOf(4)) {
            quorum.add("last_man_standing: " + random.nextInt(2));
        }
        if (oneOf(3)) {
            addDevice(quorum, random.nextInt(5) - 1);
        }
        return text(quorum);
    }

    private String tieBreakerNode() {
        return switch (random.nextInt(4)) {
            case 0 -> "highest";
            case 1 -> (1 + random.nextInt(running)) + " " + (1 + random.nextInt(running));
            case 2 -> (1 + random.nextInt(running)) + "," + (1 + random.nextInt(running));
            default -> "lowest";
        };
    }

    private boolean addTwoNode(StringJoiner quorum) {
        boolean isTwoNode = oneOf(4);
        if (isTwoNode) {
            quorum.add("two_node: 1");
        }
        return isTwoNode;
    }

    /** A device that nobody runs; with negative votes the file does not say how many it has. */
    private static void addDevice(StringJoiner quorum, int votes) {
        quorum.add("device {\n\t\tmodel: net" + (votes < 0 ? "" : "\n\t\tvotes: " + votes)
                + "\n\t\tnet {\n\t\t\thost: 10.77.0.99\n\t\t}\n\t}");
    }

    private String text(StringJoiner quorum) {
        boolean isUneven = oneOf(3);
        String nodes = IntStream.rangeClosed(1, running + random.nextInt(MORE_NODES))
                .mapToObj(id -> "\tnode {\n\t\tname: node" + id + "\n\t\tnodeid: " + id + "\n\t\tring0_addr: 10.77.0."
                        + id + (isUneven ? "\n\t\tquorum_votes: " + random.nextInt(4) : "") + "\n\t}\n")
                .collect(Collectors.joining());
        return "quorum {\n\tprovider: corosync_votequorum\n\t" + quorum + "\n}\n\nnodelist {\n" + nodes + "}\n";
    }
}
