package carousel.engine.internal.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.config.QuorumConfiguration;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.quorum.NodeVotes;
import carousel.api.quorum.NodeVotes.DeviceFlags;
import carousel.api.quorum.VotequorumInfo;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ExpectedVotesTest {
    private Map<Integer, Long> nodelist = Map.of(1, 1L, 2, 1L);
    private QuorumConfiguration.@Nullable Device device;
    private DeviceFlags flags = DeviceFlags.NONE;

    private List<String> problems(long present, long expected, Integer... members) {
        ExpectedVotes votes = new ExpectedVotes(
                new QuorumConfiguration(
                        QuorumConfiguration.Provider.VOTEQUORUM,
                        null,
                        1,
                        new TreeMap<>(nodelist),
                        false,
                        null,
                        false,
                        QuorumConfiguration.none().tieBreakerNode(),
                        false,
                        0,
                        false,
                        false,
                        device),
                List.of(members));
        VotequorumInfo info = new VotequorumInfo(
                new NodeVotes(1, NodeVotes.State.MEMBER, 1, expected, flags),
                expected,
                present,
                expected / 2 + 1,
                Set.of(),
                flags.registered() ? 1 : 0,
                "");
        return Stream.concat(votes.deviceProblem(info).stream(), votes.otherProblem(info).stream())
                .map(Problem::message)
                .toList();
    }

    @Test
    void leavesAnAbsentNodeOfTheNodelistToTheDiagnosis() {
        nodelist = Map.of(1, 3L, 2, 1L, 3, 2L);
        assertEquals(List.of(), problems(6, 6, 1, 2, 3));
        assertEquals(List.of(), problems(4, 6, 1, 2));
        assertEquals(List.of("Only 4 of the 7 expected votes are present."), problems(4, 7, 1, 2));
    }

    @Test
    void reportsVotesThatNoListedNodeHas() {
        assertEquals(List.of("Only 2 of the 3 expected votes are present."), problems(2, 3, 1, 2));
        nodelist = Map.of();
        assertEquals(List.of("Only 2 of the 3 expected votes are present."), problems(2, 3, 1, 2));
        assertEquals(List.of(), problems(3, 3, 1, 2, 3));
    }

    @Test
    void reportsEachStateOfASilentDeviceOnce() {
        device = new QuorumConfiguration.Device("net", null, 0, 0, null);
        assertEquals(List.of("The quorum device is not registered, so its votes are missing."), problems(2, 3, 1, 2));
        flags = new DeviceFlags(true, false, false, false);
        assertEquals(List.of("The quorum device does not respond, so its votes are missing."), problems(2, 3, 1, 2));
        flags = new DeviceFlags(true, true, false, false);
        assertEquals(List.of("The quorum device does not vote, so its votes are missing."), problems(2, 3, 1, 2));
        flags = new DeviceFlags(true, true, true, false);
        assertEquals(List.of(), problems(3, 3, 1, 2));
        assertEquals(List.of(), problems(2, 3, 1));
    }
}
