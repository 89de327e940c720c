package carousel.cluster.internal;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The quorum that a configuration gives the current ring. It ignores options that change the expected votes at run
 * time.
 *
 * @param needed the votes required for quorum, or 0 without votequorum
 * @param spareNodes how many more nodes can fail without a loss of quorum, whichever they are
 */
record Votes(long expected, long needed, long present, int spareNodes) {
    static Votes of(ConfigText text, Host.Ring ring) {
        List<ListedNode> nodes = ListedNode.all(text);
        long device = hasDevice(text) ? ConfigText.number(text.value("quorum.device", "votes"), nodes.size() - 1L) : 0;
        List<Long> running = nodes.stream()
                .filter(node -> node.votes() > 0 && ring.members().contains(node.id()))
                .map(ListedNode::votes)
                .sorted(Comparator.reverseOrder())
                .toList();
        long runningVotes = running.stream().mapToLong(Long::longValue).sum();
        long listed = nodes.stream().mapToLong(ListedNode::votes).sum() + device;
        long expected =
                Math.max(runningVotes + device, ConfigText.number(text.value("quorum", "expected_votes"), listed));
        long needed = isTwoNode(text) ? 1 : expected / 2 + 1;
        if (!text.value("quorum", "provider").orElse("").equals("corosync_votequorum")) {
            needed = 0;
        }
        long present = runningVotes + (ring.hasDeviceVote() ? device : 0);
        int spare = 0;
        for (long left = present; spare < running.size() - 1 && left - running.get(spare) >= needed; spare++) {
            left -= running.get(spare);
        }
        return new Votes(expected, needed, present, spare);
    }

    static long votingNodes(ConfigText text) {
        return ListedNode.all(text).stream().filter(node -> node.votes() > 0).count();
    }

    static boolean isTwoNode(ConfigText text) {
        return ConfigText.number(text.value("quorum", "two_node"), 0) != 0;
    }

    private static boolean hasDevice(ConfigText text) {
        return text.value("quorum.device", "model").isPresent();
    }

    boolean isQuorate() {
        return present >= needed;
    }

    String describe() {
        if (needed == 0) {
            return "votes are not counted, because quorum.provider is not corosync_votequorum";
        }
        String spare = spareNodes == 0 ? "no node" : spareNodes == 1 ? "1 node" : spareNodes + " nodes";
        return present + " of " + expected + " votes present, " + needed + " needed; "
                + (isQuorate() ? spare + " can fail" : "NOT QUORATE");
    }

    /** Explains the choices of a two-node cluster that has no quorum device. */
    static Optional<String> advice(ConfigText text) {
        if (votingNodes(text) != 2 || hasDevice(text)) {
            return Optional.empty();
        }
        String risk = isTwoNode(text)
                ? "With two_node, both nodes stay quorate if the network between them fails, so you need fencing.\n"
                : "A cluster of two nodes needs both for quorum, because neither can tell a crash "
                        + "from a network failure.\n";
        return Optional.of(risk + """
                To survive a failure safely, join a third node, or add Corosync's quorum device: run corosync-qnetd on
                a third machine, add a section quorum.device with "carousel cluster apply", and start corosync-qdevice
                on both nodes. See "Two nodes" in docs/cluster.md.""");
    }
}
