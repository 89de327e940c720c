package carousel.service.satellite.internal;

import carousel.api.satellite.SatelliteStatus;
import carousel.itest.doubles.ManualLoop;
import carousel.itest.fuzz.GroupInput;
import carousel.itest.fuzz.LoopbackGroup;
import carousel.itest.fuzz.Violation;
import carousel.service.satellite.internal.config.SatelliteSettings;
import carousel.service.satellite.internal.reach.ReachTable;
import carousel.service.satellite.internal.reach.Successors;
import carousel.service.satellite.internal.roster.Notice;
import carousel.service.satellite.internal.roster.NoticeCodec;
import carousel.service.satellite.internal.roster.ParentGroup;
import carousel.service.satellite.internal.roster.Reach;
import carousel.service.satellite.internal.roster.Roster;
import carousel.service.satellite.internal.roster.RosterMessage;
import carousel.service.satellite.internal.roster.RosterMessage.Kind;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Fuzzes a parent with the messages of another one. Nothing may be thrown, and once both parents have sent their state,
 * each configured satellite must be assigned to exactly one of them. An odd step lets the peer join or leave.
 */
public final class RosterTarget {
    private static final List<Integer> SATELLITES = List.of(1001, 1002, 1003, 1004);
    private static final SatelliteSettings SETTINGS = SatelliteSettings.of(
            new TreeMap<>(Map.of(
                    "satellites.edge.nodeid", "1001",
                    "satellites.edge.address", "10.0.0.1",
                    "satellites.edge.parents", "2",
                    "satellites.rack.nodeid", "1002",
                    "satellites.rack.address", "10.0.1.1",
                    "satellites.rack.count", "3")),
            Set.of(1, 2));

    private RosterTarget() {}

    /** Called by Jazzer. */
    public static void fuzzerTestOneInput(byte[] input) {
        ManualLoop loop = new ManualLoop();
        LoopbackGroup group = new LoopbackGroup();
        Roster roster = new Roster(SETTINGS.satellites());
        var _ = new ParentGroup(LoopbackGroup.SELF.nodeId(), loop, group, roster, new Checks(roster));
        group.togglePeer();
        GroupInput.play(input, (step, message) -> {
            loop.run();
            group.drain();
            if (step % 2 == 0) {
                group.deliver(message);
            } else {
                group.togglePeer();
            }
        });
    }

    private record Checks(Roster roster) implements ParentGroup.Owner {
        @Override
        public Collection<Integer> held() {
            return SATELLITES.subList(1, 2);
        }

        @Override
        public boolean isDraining() {
            return false;
        }

        @Override
        public void requestReceived(RosterMessage request) {
            Violation.require(RosterMessage.read(request.bytes()).equals(request), "a message changes when encoded");
        }

        @Override
        public void noticeReceived(int sender, Notice notice) {
            Violation.require(
                    notice.equals(NoticeCodec.decode(NoticeCodec.encode(notice))), "a notice changes when encoded");
        }

        @Override
        public void changed() {
            if (!roster.isComplete()) {
                return;
            }
            List<Integer> assigned = new ArrayList<>();
            for (int parent : roster.parents()) {
                assigned.addAll(roster.of(parent));
                Violation.require(
                        new Successors(parent, roster, new ReachTable(parent, roster))
                                .neededSpares().stream().noneMatch(heir -> roster.holder(heir.nodeId()) == parent),
                        "a parent stands by for its own satellite");
            }
            assigned.sort(null);
            Violation.require(assigned.equals(SATELLITES), "the assigned satellites are " + assigned);
            Violation.require(
                    roster.parents().containsAll(roster.spread().values()), "a satellite moves to an unknown parent");
        }
    }

    /** Returns well-formed inputs. */
    public static List<byte[]> seeds() {
        ByteBuffer state = RosterMessage.of(Kind.STATE, 0, List.of(1003, 1004)).bytes();
        Stream<Notice> notices = Stream.of(
                new Notice.Report(true, true, Map.of(1, 2), Set.of(1003), true),
                new Notice.Take(List.of(1002)),
                new Notice.Unpin(1003),
                new Notice.Reaches(true, Map.of(1002, Reach.UNREACHABLE)),
                new Notice.Outcomes(
                        Map.of(1001, new Notice.Outcome(SatelliteStatus.State.UNREACHABLE, "refused", null, "0.8.0"))));
        return Stream.concat(
                        Stream.of(Kind.values())
                                .map(kind -> RosterMessage.of(kind, 1, List.of(1001, 1003))
                                        .bytes()),
                        notices.map(NoticeCodec::encode))
                .map(message -> GroupInput.of(state, message))
                .toList();
    }
}
