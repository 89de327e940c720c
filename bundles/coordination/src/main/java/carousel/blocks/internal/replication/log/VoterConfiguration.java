package carousel.blocks.internal.replication.log;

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
 * @param stamps the stamps of this entry and the following ones
 * @param seats the identity that votes for each node. A voter that is missing here has a vacant seat
 * @param isChanging whether the next configuration may have majorities that this one does not have (Z-8)
 * @param version the number of voters that were added or removed since the founding
 */
public record VoterConfiguration(
        Lineage lineage,
        Stamps stamps,
        Voters voters,
        NavigableMap<Integer, Long> seats,
        boolean isChanging,
        int version)
        implements Payload {
    /** The configuration of an empty log. It has no seats, so it never has a majority. */
    public static final VoterConfiguration NONE =
            new VoterConfiguration(Lineage.NONE, Stamps.NONE, Voters.NONE, new TreeMap<>(), false, 0);

    public boolean isNone() {
        return lineage.isNone();
    }

    /** Returns whether the group follows the rules that release 0.8.0 lacks (Z-16). Spaced stamps are one of them. */
    public boolean isUpgraded() {
        return stamps.areSpaced();
    }

    public int majority() {
        return voters.majority();
    }

    public boolean isSeated(int node, long identity) {
        Long holder = seats.get(node);
        return holder != null && holder == identity;
    }

    /** Returns whether these identities hold a majority of the seats. */
    public boolean isMajority(Set<Long> identities) {
        return seats.values().stream().filter(identities::contains).count() >= majority();
    }

    VoterConfiguration withSeats(NavigableMap<Integer, Long> newSeats) {
        return new VoterConfiguration(lineage, stamps, voters, newSeats, false, version);
    }

    public VoterConfiguration withChanging(boolean newChanging) {
        return new VoterConfiguration(lineage, stamps, voters, seats, newChanging, version);
    }

    public VoterConfiguration withStamps(Stamps newStamps) {
        return new VoterConfiguration(lineage, newStamps, voters, seats, isChanging, version);
    }

    public VoterConfiguration withSeat(int node, long identity) {
        NavigableMap<Integer, Long> newSeats = new TreeMap<>(seats);
        newSeats.put(node, identity);
        return withSeats(newSeats);
    }

    public VoterConfiguration withVacantSeat(int node) {
        NavigableMap<Integer, Long> newSeats = new TreeMap<>(seats);
        newSeats.remove(node);
        return withSeats(newSeats);
    }

    public VoterConfiguration withVoter(int node, long identity) {
        List<Integer> nodes = new ArrayList<>(voters.nodes());
        nodes.add(node);
        return withSeat(node, identity).withVoters(nodes);
    }

    public VoterConfiguration withoutVoter(int node) {
        return withVacantSeat(node)
                .withVoters(voters.nodes().stream().filter(id -> id != node).toList());
    }

    private VoterConfiguration withVoters(List<Integer> nodes) {
        return new VoterConfiguration(lineage, stamps, Voters.of(nodes), seats, false, version + 1);
    }

    /**
     * Returns whether a member with these configured voters could have founded another group in its place. A list with
     * further nodes is what a new node starts with, and after a change at run time any list may be an outdated one.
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
        lineage.write(out);
        stamps.write(out);
        voters.write(out);
        out.putList(seats.entrySet(), (seat, to) -> to.putInt(seat.getKey()).putLong(seat.getValue()))
                .putBoolean(isChanging)
                .putInt(version);
    }

    public static VoterConfiguration readFields(Decoder in) {
        Lineage lineage = Lineage.read(in);
        Stamps stamps = Stamps.read(in);
        Voters voters = Voters.read(in);
        NavigableMap<Integer, Long> seats = new TreeMap<>();
        in.getList(from -> Map.entry(from.getInt(), from.getLong()))
                .forEach(seat -> seats.put(seat.getKey(), seat.getValue()));
        return new VoterConfiguration(lineage, stamps, voters, seats, in.getBoolean(), in.getInt());
    }
}
