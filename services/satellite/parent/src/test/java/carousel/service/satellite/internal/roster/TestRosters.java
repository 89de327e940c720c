package carousel.service.satellite.internal.roster;

import carousel.service.satellite.internal.config.Satellite;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Builds rosters for tests. */
public final class TestRosters {
    public static final int FIRST = 1001;

    private TestRosters() {}

    /** Returns a complete roster with parents from 1, in which no satellite is connected. */
    public static Roster of(int parents, int satellites) {
        TreeMap<Integer, Satellite> all = new TreeMap<>();
        for (int id = FIRST; id < FIRST + satellites; id++) {
            all.put(
                    id,
                    new Satellite(id, "s" + id, InetSocketAddress.createUnresolved("host", id), List.of(), List.of()));
        }
        Roster roster = new Roster(all);
        roster.parents(IntStream.rangeClosed(1, parents).boxed().toList(), true);
        roster.parents().forEach(parent -> roster.state(parent, false, List.of()));
        return roster;
    }
}
