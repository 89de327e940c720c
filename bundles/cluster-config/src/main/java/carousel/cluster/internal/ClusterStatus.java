package carousel.cluster.internal;

import carousel.cluster.internal.protocol.ConfiguredVotes;
import carousel.cluster.internal.protocol.MemberReplies;
import carousel.cluster.internal.protocol.MemberReply;
import carousel.cluster.internal.protocol.NodeRuntime;
import carousel.cluster.internal.store.ClusterMember;
import carousel.cluster.internal.store.Revision;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The members' versions of the configuration, for {@code cluster status}.
 *
 * @param problems the local node's problems, apart from those in its reply
 */
public record ClusterStatus(
        MemberReplies replies, int localId, NodeRuntime.Ring ring, int validTokens, List<String> problems) {
    private static final String CURRENT = "current";

    /**
     * Returns whether this node has its vote, and every responding voter is in the ring with the same configuration.
     * A new member in the ring must also have its vote, because requesting that vote is a change that blocks others.
     */
    public boolean isSettled() {
        return state(localId).equals(CURRENT)
                && replies.revision().memberIds().stream()
                        .filter(ring.members()::contains)
                        .allMatch(replies.revision().voterIds()::contains)
                && replies.revision().voterIds().stream()
                        .filter(replies.succeeded()::contains)
                        .allMatch(id ->
                                state(id).equals(CURRENT) && ring.members().contains(id));
    }

    public String state(int nodeId) {
        Revision revision = replies.revision();
        MemberReply reply = replies.byNode().get(nodeId);
        if (reply == null) {
            return "unmanaged";
        } else if (!revision.voterIds().contains(nodeId)) {
            return "joining";
        } else if (!reply.isOk()) {
            return "unreachable";
        } else if (reply.conflictsWith(revision)) {
            return "conflict";
        } else if (!reply.text().isEmpty()) {
            return "error";
        }
        return reply.isUpToDate(revision) && reply.progress().acceptedBallot() == 0 ? CURRENT : "changing";
    }

    public Optional<Long> version(int nodeId) {
        return Optional.ofNullable(replies.byNode().get(nodeId))
                .filter(MemberReply::isOk)
                .map(reply -> reply.progress().version());
    }

    /** Returns the problems of all members, except that one outside the ring is unreachable, which is a finding. */
    public List<String> messages() {
        List<Integer> reported = new ArrayList<>(replies.byNode().keySet());
        if (!ring.members().isEmpty()) {
            replies.where(reply -> reply.result() == MemberReply.Result.UNREACHABLE).stream()
                    .filter(id -> !ring.members().contains(id))
                    .forEach(reported::remove);
        }
        List<String> messages = new ArrayList<>(replies.messages(reported));
        for (ClusterMember member : replies.revision().members()) {
            if (member.role() == ClusterMember.Role.JOINING) {
                messages.add(replies.revision().name(member.id())
                        + ": It gets its vote when it is in the ring. Start it and open the links' ports "
                        + "(UDP 5405), or remove it.");
            }
        }
        for (int id : replies.revision().voterIds()) {
            if (state(id).equals("conflict")) {
                messages.add(replies.revision().name(id) + ": Its configuration conflicts with this node's. "
                        + "Remove the node and join it again.");
            }
        }
        messages.addAll(conflictingSecrets());
        messages.addAll(problems);
        return messages;
    }

    private List<String> conflictingSecrets() {
        Revision revision = replies.revision();
        MemberReply own = replies.byNode().get(localId);
        List<String> messages = new ArrayList<>();
        replies.byNode().forEach((id, reply) -> {
            for (String file : own == null ? List.<String>of() : own.secrets().conflictsWith(reply.secrets())) {
                messages.add(revision.name(id) + ": Its join secret " + file + " differs from that of "
                        + revision.name(localId) + ". Delete the wrong copies, and apply the current corosync.conf.");
            }
        });
        return messages;
    }

    /** Returns the votes that the configuration gives the current ring. */
    public ConfiguredVotes votes() {
        return ConfiguredVotes.of(replies.revision().text(), ring);
    }
}
