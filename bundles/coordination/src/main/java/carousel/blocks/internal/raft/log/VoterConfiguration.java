package carousel.blocks.internal.raft.log;

import carousel.blocks.internal.replication.Voters;
import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * The replicated set of voters (Z-2).
 *
 * @param revisions the revisions of this entry and the following ones
 * @param voterIds the identity that votes for each node. A voter that is missing here is vacant
 * @param isChanging whether the next configuration may have majorities that this one does not have (Z-8)
 * @param version the number of voters that were added or removed since the bootstrap
 */
public record VoterConfiguration(
        ClusterId clusterId,
        Revisions revisions,
        Voters voters,
        NavigableMap<Integer, Long> voterIds,
        boolean isChanging,
        int version)
        implements Payload {
    /** The configuration of an empty log. It has no voters, so it never has a majority. */
    public static final VoterConfiguration NONE =
            new VoterConfiguration(ClusterId.NONE, Revisions.NONE, Voters.NONE, new TreeMap<>(), false, 0);

    public boolean isNone() {
        return clusterId.isNone();
    }

    /**
     * Returns whether the group follows the rules that release 0.8.0 lacks (Z-16). Spaced revisions are one of them.
     */
    public boolean isUpgraded() {
        return revisions.areSpaced();
    }

    public int majority() {
        return voters.majority();
    }

    public boolean isVoter(int node, long identity) {
        Long holder = voterIds.get(node);
        return holder != null && holder == identity;
    }

    /** Returns whether these identities are a majority of the voters. */
    public boolean isMajority(Set<Long> identities) {
        return voterIds.values().stream().filter(identities::contains).count() >= majority();
    }

    VoterConfiguration withVoterIds(NavigableMap<Integer, Long> newIds) {
        return new VoterConfiguration(clusterId, revisions, voters, newIds, false, version);
    }

    public VoterConfiguration withChanging(boolean newChanging) {
        return new VoterConfiguration(clusterId, revisions, voters, voterIds, newChanging, version);
    }

    public VoterConfiguration withRevisions(Revisions newRevisions) {
        return new VoterConfiguration(clusterId, newRevisions, voters, voterIds, isChanging, version);
    }

    public VoterConfiguration withVoterId(int node, long identity) {
        NavigableMap<Integer, Long> newIds = new TreeMap<>(voterIds);
        newIds.put(node, identity);
        return withVoterIds(newIds);
    }

    public VoterConfiguration withVacancy(int node) {
        NavigableMap<Integer, Long> newIds = new TreeMap<>(voterIds);
        newIds.remove(node);
        return withVoterIds(newIds);
    }

    public VoterConfiguration withVoter(int node, long identity) {
        List<Integer> nodes = new ArrayList<>(voters.nodes());
        nodes.add(node);
        return withVoterId(node, identity).withVoters(nodes);
    }

    public VoterConfiguration withoutVoter(int node) {
        return withVacancy(node)
                .withVoters(voters.nodes().stream().filter(id -> id != node).toList());
    }

    private VoterConfiguration withVoters(List<Integer> nodes) {
        return new VoterConfiguration(clusterId, revisions, Voters.of(nodes), voterIds, false, version + 1);
    }

    /**
     * Returns whether a member with these configured voters could have bootstrapped another group in its place. A list
     * with further nodes is what a new node starts with, and after a change at run time any list may be an outdated
     * one.
     */
    public boolean conflictsWith(Voters configured) {
        if (configured.count() == 0 || version > 0) {
            return false;
        }
        return (voters.nodes().isEmpty() || configured.nodes().isEmpty())
                ? configured.count() != voters.count()
                : !configured.nodes().containsAll(voters.nodes());
    }

    @Override
    public void write(Encoder out) {
        writeFields(out.putByte(3));
    }

    public void writeFields(Encoder out) {
        clusterId.write(out);
        revisions.write(out);
        voters.write(out);
        out.putList(
                        voterIds.entrySet(),
                        (voter, to) -> to.putInt(voter.getKey()).putLong(voter.getValue()))
                .putBoolean(isChanging)
                .putInt(version);
    }

    public static VoterConfiguration readFields(Decoder in) {
        ClusterId clusterId = ClusterId.read(in);
        Revisions revisions = Revisions.read(in);
        Voters voters = Voters.read(in);
        NavigableMap<Integer, Long> voterIds = new TreeMap<>();
        in.getList(from -> Map.entry(from.getInt(), from.getLong()))
                .forEach(voter -> voterIds.put(voter.getKey(), voter.getValue()));
        return new VoterConfiguration(clusterId, revisions, voters, voterIds, in.getBoolean(), in.getInt());
    }
}
