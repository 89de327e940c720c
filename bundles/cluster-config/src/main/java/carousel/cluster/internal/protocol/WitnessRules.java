package carousel.cluster.internal.protocol;

import carousel.cluster.internal.store.ClusterCodec;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.Revision;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Keeps a witness from authoring a revision. It votes and passes revisions on, but a node uses one from its response
 * only with the signature of a server. Each node takes the roles from its own committed revision.
 */
public final class WitnessRules {
    private WitnessRules() {}

    /** Throws if the node is a witness. */
    public static void requireServer(Revision revision, int nodeId) throws ClusterException {
        if (revision.isWitness(nodeId)) {
            List<Integer> servers = new ArrayList<>(revision.nodeIds());
            servers.removeAll(revision.witnessIds());
            throw new ClusterException(revision.name(nodeId)
                    + " is a witness, which cannot change the configuration or admit nodes. Run the command on one of: "
                    + revision.names(servers) + ".");
        }
    }

    /** Signs a proposal if a witness may have to pass it on. */
    static Revision sign(Revision base, Revision proposal, Network network) {
        return base.witnessIds().isEmpty() && proposal.witnessIds().isEmpty()
                ? proposal
                : proposal.withSignature(network.sign(ClusterCodec.encode(proposal)));
    }

    /** Replaces each response in which another node that is a witness claims something that only a server may. */
    static MemberReplies screen(MemberReplies replies, int localId, Network network) {
        Revision base = replies.revision();
        SortedMap<Integer, MemberReply> screened = new TreeMap<>(replies.byNode());
        for (int id : base.witnessIds()) {
            MemberReply reply = screened.get(id);
            if (reply == null || id == localId) {
                continue;
            }
            Revision offered = reply.revision();
            if (reply.result() == MemberReply.Result.UNKNOWN_SENDER) {
                screened.put(id, MemberReply.unreachable(reply.text())); // From a server, this retires the node.
            } else if (offered != null && !isFromServer(base, offered, network)) {
                screened.put(
                        id,
                        MemberReply.unreachable("This witness has a configuration that no known server has signed."));
            } else if (!reply.secrets().isEmpty()) {
                // The secrets are dropped. An honest node sends them until it learns that it has become a witness.
                screened.put(
                        id, new MemberReply(reply.result(), reply.text(), reply.progress(), offered, reply.findings()));
            }
        }
        return new MemberReplies(base, screened);
    }

    private static boolean isFromServer(Revision base, Revision offered, Network network) {
        return offered.sequence() > base.sequence()
                && network.signerOf(ClusterCodec.encode(offered), offered.signature())
                        .filter(base::isServer)
                        .isPresent();
    }

    /** Rejects a change that adds a witness unless all servers have responded. */
    static void checkNewWitnesses(MemberReplies status, Revision next) throws ClusterException {
        Revision base = status.revision();
        if (base.witnessIds().containsAll(next.witnessIds())) {
            return;
        }
        List<Integer> absent = new ArrayList<>(next.voterIds());
        absent.removeAll(status.succeeded());
        absent.removeAll(next.witnessIds());
        if (!absent.isEmpty()) {
            throw new ClusterException("All servers must run when a witness is added, so that each learns its role."
                    + " Start or remove " + base.names(absent) + " first. Nothing was changed.");
        }
    }
}
