package carousel.blocks.internal.machines;

import static java.nio.charset.StandardCharsets.UTF_8;

import carousel.blocks.internal.replication.Replica;
import carousel.blocks.internal.storage.DiskStore;
import carousel.blocks.internal.storage.ReplicaStore;
import carousel.common.log.Futures;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Gives each replicated state of a node a directory of its own, which it finds again after a restart. Thread-safe. */
public final class StateDirectories {
    private static final String PARENT = "replicated";
    private static final int MAX_READABLE_CHARACTERS = 40;
    private static final long CLOSE_TIMEOUT_SECONDS = 10;

    /** The member that uses each directory in this JVM, until it has closed its store. */
    private static final Map<Path, Replica> USERS = new ConcurrentHashMap<>();

    private StateDirectories() {}

    /**
     * Opens a member with the first directory of its group that no running member has. A node usually has one member
     * per group. Blocks while an earlier member is closing that directory, as during the update of a bundle.
     */
    public static synchronized Replica open(Path nodeDirectory, String group, Function<ReplicaStore, Replica> opener) {
        for (int number = 1; ; number++) {
            Path directory = nodeDirectory.resolve(PARENT).resolve(name(group) + "-" + number);
            Replica user = USERS.get(directory);
            if (user == null || hasLeft(user)) {
                Replica replica = opener.apply(DiskStore.in(directory, "a member, group \"" + group + "\""));
                USERS.put(directory, replica);
                Futures.ignore(replica.closed().thenRun(() -> USERS.remove(directory, replica)));
                return replica;
            }
        }
    }

    /** If the store is still open after the wait, the next member fails and reports that its directory is in use. */
    private static boolean hasLeft(Replica user) {
        if (!user.isLeaving()) {
            return false;
        }
        user.closed()
                .completeOnTimeout(null, CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .join();
        return true;
    }

    /** The hash keeps names apart that a file system would not. The result is stored, so it must never change. */
    private static String name(String group) {
        String readable = group.replaceAll("[^A-Za-z0-9]", "_");
        return readable.substring(0, Math.min(readable.length(), MAX_READABLE_CHARACTERS)) + "-"
                + UUID.nameUUIDFromBytes(group.getBytes(UTF_8));
    }
}
