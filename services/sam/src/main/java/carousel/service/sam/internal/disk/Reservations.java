package carousel.service.sam.internal.disk;

import carousel.service.sam.internal.singleton.placement.EarlierOwners;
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
     * @param foreignKey the latest key that the instance has removed while it held a disk, and that disk; or empty
     * @param failure why the latest instance did not get or keep its disks, without a final period; or an empty string
     * @param isUnenforced whether a disk has accepted this host's writes in the latest check
     */
    record State(long confirmations, Map<String, Held> held, String foreignKey, String failure, boolean isUnenforced) {
        public static final State NONE = new State(0, Map.of(), "", "", false);
    }

    State state(String name, List<Disk> disks);

    /** Tells the instance with this token whether it may start without aborting commands, and give its disks up. */
    void setEarlierOwners(String name, long token, EarlierOwners state) throws IOException;

    /**
     * Tests whether the disks reject this host's writes while another host runs the instance with this token. It changes
     * no data. The result is the reason why they do not, or an empty string.
     */
    CompletableFuture<String> check(String name, long token, List<Disk> disks);

    /**
     * A reservation on a disk of a singleton that does not reserve.
     *
     * @param path a device through which this host can clear it
     */
    record Leftover(Disk disk, String key, String path) {}

    /** Looks for such reservations. It skips the disks that cannot have one or do not respond. */
    CompletableFuture<List<Leftover>> leftovers(String name, List<Disk> disks);
}
