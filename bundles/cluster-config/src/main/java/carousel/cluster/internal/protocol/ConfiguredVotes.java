package carousel.cluster.internal.protocol;

import carousel.cluster.internal.store.ConfigText;
import carousel.cluster.internal.store.ListedNode;
import carousel.common.quorum.QuorumPrediction;
import carousel.text.value.Booleans;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The quorum that a configuration gives the current ring. It ignores options that change the expected votes at run
 * time.
 *
 * @param needed the votes required for quorum, or 0 without votequorum
 * @param spareNodes how many more nodes can fail without a loss of quorum, whichever they are; 0 without votequorum
 */
public record ConfiguredVotes(long expected, long needed, long present, int spareNodes) {
    private static final Pattern FLOATING_KEY = Pattern.compile("maglev\\.floating\\.([^.]+)\\.(.+)");

    public static ConfiguredVotes of(ConfigText text, NodeRuntime.Ring ring) {
        List<ListedNode> nodes = ListedNode.all(text);
        long device = hasDevice(text) ? ConfigText.number(text.value("quorum.device", "votes"), nodes.size() - 1L) : 0;
        Map<Integer, Long> nodeVotes = new HashMap<>();
        nodes.forEach(node -> nodeVotes.put(node.id(), node.votes()));
        long expectedVotes = ConfigText.number(text.value("quorum", "expected_votes"), -1);
        QuorumPrediction.Rules rules = new QuorumPrediction.Rules(
                nodeVotes,
                expectedVotes < 0 ? null : expectedVotes,
                device,
                isTwoNode(text),
                ConfigText.number(text.value("quorum", "auto_tie_breaker"), 0) != 0);
        QuorumPrediction quorum = QuorumPrediction.of(rules, ring.members(), ring.hasDeviceVote());
        return text.value("quorum", "provider").orElse("").equals("corosync_votequorum")
                ? new ConfiguredVotes(quorum.expected(), quorum.needed(), quorum.present(), quorum.spareNodes())
                : new ConfiguredVotes(quorum.expected(), 0, quorum.present(), 0);
    }

    static long votingNodes(ConfigText text) {
        return ListedNode.all(text).stream().filter(node -> node.votes() > 0).count();
    }

    public static boolean isTwoNode(ConfigText text) {
        return ConfigText.number(text.value("quorum", "two_node"), 0) != 0;
    }

    private static boolean hasDevice(ConfigText text) {
        return text.value("quorum.device", "model").isPresent();
    }

    /** Returns whether the file has floating addresses, and neither one of them nor a singleton needs quorum. */
    private static boolean servesWithoutQuorum(ConfigText text) {
        Map<String, Boolean> needsQuorum = new HashMap<>();
        for (ConfigText.Section section : text.sections()) {
            for (ConfigText.Item item : section.items()) {
                String key = section.path() + "." + item.key();
                boolean isOn = Booleans.parse(item.value()).orElse(true);
                if (key.startsWith("sam.") && key.endsWith(".singleton") && isOn) {
                    return false;
                }
                Matcher floating = FLOATING_KEY.matcher(key);
                if (floating.matches() && floating.group(2).equals("quorum")) {
                    needsQuorum.put(floating.group(1), isOn);
                } else if (floating.matches()) {
                    needsQuorum.putIfAbsent(floating.group(1), true);
                }
            }
        }
        return !needsQuorum.isEmpty() && !needsQuorum.containsValue(true);
    }

    boolean isQuorate() {
        return present >= needed;
    }

    public String describe() {
        if (needed == 0) {
            return "votes are not counted, because quorum.provider is not corosync_votequorum";
        }
        String spare = spareNodes == 0 ? "no node" : spareNodes == 1 ? "1 node" : spareNodes + " nodes";
        return present + " of " + expected + " votes present, " + needed + " needed; "
                + (isQuorate() ? spare + " can fail" : "NOT QUORATE");
    }

    /** Explains the choices of a two-node cluster that has no quorum device, or warns of a device that does not fit. */
    public static Optional<String> advice(ConfigText text) {
        // ffsplit is corosync-qdevice's default.
        if (text.value("quorum.device", "model").equals(Optional.of("net"))
                && text.value("quorum.device.net", "algorithm")
                        .orElse("ffsplit")
                        .equals("ffsplit")
                && votingNodes(text) % 2 == 1) {
            return Optional.of(
                    "Warning: the quorum device's algorithm ffsplit is meant for an even number of nodes, but"
                            + " the cluster has " + votingNodes(text)
                            + ".\nWithout the device's vote, fewer nodes can fail than"
                            + " in a cluster that has no device. Add another node,\nor remove the section quorum.device with"
                            + " \"carousel cluster edit\" and stop corosync-qdevice.");
        }
        if (votingNodes(text) != 2 || hasDevice(text)) {
            return Optional.empty();
        }
        if (!isTwoNode(text) && servesWithoutQuorum(text)) {
            return Optional.of("The floating addresses need no quorum, so either node can serve them alone."
                    + " Changes need both nodes.");
        }
        String risk = isTwoNode(text)
                ? "With two_node, both nodes stay quorate if the network between them fails, so you need fencing.\n"
                : "A cluster of two nodes needs both for quorum, because neither can tell a crash "
                        + "from a network failure.\nA pair that only replaces keepalived needs no quorum, and can ignore"
                        + " the following advice.\n";
        return Optional.of(risk + """
                To survive a failure safely, add a witness: run the command from "carousel cluster token" with --witness
                on a small third machine. It only votes and relays, but needs 160 MB of memory, a network without NAT,
                and the cluster key. A singleton then fails over in about 8 s, compared with 56 s with Corosync's quorum
                device. See "Two nodes" in docs/operating/cluster.md.""");
    }
}
