package carousel.service.sam.internal.disk;

import carousel.service.sam.internal.singleton.EarlierOwners;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Observes the reservations of this host's singletons. Thread-safe; no method waits for a disk. */
public interface Reservations {
    /**
     * The reservation of one disk.
     *
     * @param aborts whether the target aborts the commands of a former owner
     * @param persists whether the target keeps the reservation across its own restart
     */
    record Held(boolean aborts, boolean persists) {}

    /**
     * The reservations of an instance.
     *
     * @param confirmations a number that rises whenever all disks have confirmed their reservations
     * @param held the reservations, by {@link Disk#device}; empty unless the instance has all of them
     * @param unusedPaths the paths of multipath devices that are disabled, because they are not registered
     * @param failure why the latest instance did not get or keep its disks, without a final period; or an empty string
     */
    record State(long confirmations, Map<String, Held> held, List<String> unusedPaths, String failure) {
        public static final State NONE = new State(0, Map.of(), List.of(), "");
    }

    State state(String name, List<Disk> disks);

    /** Tells the instance with this token whether it may start without aborting commands, and give its disks up. */
    void setEarlierOwners(String name, long token, EarlierOwners state) throws IOException;

    /**
     * Tests whether the disks reject this host's writes while another host runs the instance with this token. It changes
     * no data. The result is the reason why they do not, or an empty string.
     */
    CompletableFuture<String> check(String name, long token, List<Disk> disks);
}
