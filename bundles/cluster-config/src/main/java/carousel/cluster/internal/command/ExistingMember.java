package carousel.cluster.internal.command;

import carousel.cluster.internal.net.JoinToken;
import carousel.cluster.internal.net.LocalAddresses;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.ListedNode;
import carousel.cluster.internal.store.MemberState;
import carousel.cluster.internal.store.NodeStore;
import carousel.cluster.internal.store.Revision;
import carousel.text.command.CommandFailure;
import carousel.text.command.CommandLine;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Compares the membership that a machine already has with the one that a repeated init or join describes. */
record ExistingMember(NodeStore store, MemberState state) {
    ListedNode node() {
        return state.committed().node(state.local().nodeId());
    }

    /**
     * Throws unless the machine is such a member. Only the options that the command has are compared.
     *
     * @param token the token of a join, which may have been used or have expired
     */
    void check(CommandLine line, @Nullable JoinToken token, List<String> addresses)
            throws ClusterException, CommandFailure {
        Revision revision = state.committed();
        ListedNode node = node();
        if (!LocalAddresses.areLocal(node.addresses().values())) {
            throw new ClusterException("This machine does not have the addresses of " + node.name() + ". "
                    + store.adviceForClone(node.name()));
        }
        String cluster = revision.text().clusterName();
        require(
                token == null || revision.trusts(token.fingerprint()),
                "no member of that cluster has issued the token");
        require(line.value("--cluster-name").orElse(cluster).equals(cluster), "--cluster-name differs");
        require(line.value("--name").orElse(node.name()).equalsIgnoreCase(node.name()), "--name differs");
        require(!line.has("--nodeid") || ClusterSyntax.nodeId(line) == node.id(), "--nodeid differs");
        require(!line.has("--witness") || node.isWitness(), "it is no witness");
        // Links that were added later are no difference.
        require(node.addresses().values().containsAll(addresses), "--address differs");
    }

    private void require(boolean condition, String difference) throws ClusterException {
        if (!condition) {
            throw new ClusterException(
                    "This machine is already " + describe() + ", but " + difference + ". Nothing was changed.");
        }
    }

    String describe() {
        return "node " + node().name() + " (id " + node().id() + ") of cluster \""
                + state.committed().text().clusterName() + "\"";
    }
}
