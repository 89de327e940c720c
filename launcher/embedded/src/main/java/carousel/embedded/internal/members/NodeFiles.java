package carousel.embedded.internal.members;

import static java.nio.charset.StandardCharsets.UTF_8;

import carousel.blocks.internal.raft.GroupReplica;
import carousel.blocks.internal.raft.log.ClusterId;
import carousel.common.file.AtomicFiles;
import carousel.common.file.DescriptorShortageException;
import carousel.embedded.internal.Deadline;
import carousel.embedded.internal.Interrupts;
import carousel.embedded.internal.LibraryLog;
import carousel.framework.ConfigurationText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Writes the files of a node that a builder has configured. All methods block on the disk. */
public final class NodeFiles {
    public static final String CONFIGURATION = "corosync.conf";

    /** The subdirectory of the data directory that holds the locks, maps and counters. */
    public static final String COORDINATOR_DIRECTORY = "coordinator";

    private static final String KEY = "authkey";
    private static final Logger LOG = LibraryLog.LOGGER;
    private static final long POLL_MILLIS = 100;

    private final Path directory;
    private final ConfigurationText settings;
    private final Map<String, String> linkKeys;

    /** The owner of the directory if that is temporary, and otherwise null. */
    private volatile @Nullable UserPrincipal temporaryOwner;

    private volatile byte @Nullable [] key;

    public NodeFiles(Path directory, ConfigurationText settings, Map<String, String> linkKeys) {
        this.directory = directory;
        this.settings = settings;
        this.linkKeys = linkKeys;
    }

    /**
     * Waits until no other node uses a data directory. After a forced deletion, Kubernetes starts a pod's replacement
     * on the same volume while the pod is still stopping.
     *
     * @throws IllegalStateException if the deadline passes or the thread is interrupted
     */
    public static void awaitUnused(Path directory, Deadline deadline) {
        if (!isInUse(directory)) {
            return;
        }
        LOG.info("Waiting until the previous pod has closed the data directory {}", directory);
        do {
            if (deadline.hasPassed()) {
                throw new IllegalStateException("The data directory " + directory + " is still in use after "
                        + deadline.timeout().toMillis() + " ms. Give each pod its own volume.");
            }
            try {
                Thread.sleep(POLL_MILLIS);
            } catch (InterruptedException e) {
                throw Interrupts.whileWaiting(e);
            }
        } while (isInUse(directory));
    }

    private static boolean isInUse(Path directory) {
        try {
            return GroupReplica.isInUse(directory.resolve(COORDINATOR_DIRECTORY));
        } catch (IOException e) {
            return false; // The replica reports the failure when it opens the directory.
        }
    }

    /** Makes later writes restore the directory and the key, if a cleaner of temporary files has deleted them. */
    public void markTemporary() throws IOException {
        temporaryOwner = Files.getOwner(directory);
    }

    private void restoreIfTemporary() throws IOException {
        UserPrincipal owner = temporaryOwner;
        if (owner == null) {
            return;
        }
        AtomicFiles.createPrivateDirectories(directory);
        // Any user can take a free name in /tmp, and could then read the key or change the configuration.
        if (!Files.getOwner(directory, LinkOption.NOFOLLOW_LINKS).equals(owner)) {
            throw new IOException(directory + " was deleted, and now belongs to another user");
        }
        byte[] written = key;
        if (written != null && !Files.exists(directory.resolve(KEY))) {
            AtomicFiles.writePrivate(directory.resolve(KEY), written);
        }
    }

    /** Writes the cluster key, readable only by its owner, and refers to it in the configuration. */
    public void writeKey(byte[] clusterKey) throws IOException {
        Path file = directory.resolve(KEY);
        AtomicFiles.writePrivate(file, clusterKey);
        key = clusterKey;
        settings.set("totem.keyfile", file.toString());
    }

    /** Writes corosync.conf. The list must {@linkplain MemberList#including include} this node. */
    void writeConfiguration(MemberList list) throws IOException {
        restoreIfTemporary();
        AtomicFiles.writeVolatile(
                directory.resolve(CONFIGURATION),
                settings.text(list.members(), linkKeys).getBytes(UTF_8));
    }

    /** Stores a list so that it survives a power loss. A builder's list is not stored, so a later builder can change it. */
    void store(MemberList list) throws IOException {
        restoreIfTemporary();
        if (list.isChanged()) {
            AtomicFiles.writeDurable(directory.resolve("members"), list.encode());
        } else {
            AtomicFiles.deleteDurable(directory.resolve("members"));
        }
    }

    /** Returns the cluster id of the stored state. The replica reports a damaged directory when it opens it. */
    ClusterId clusterId() {
        try {
            return GroupReplica.storedClusterId(directory.resolve(COORDINATOR_DIRECTORY));
        } catch (DescriptorShortageException e) {
            throw new IllegalStateException("Cannot read the data directory: " + e.getMessage() + ".", e);
        } catch (IOException e) {
            return ClusterId.NONE;
        }
    }

    /**
     * Returns the stored list, or empty if the members have never changed.
     *
     * @throws IllegalStateException if the file is unreadable or damaged, or belongs to another cluster
     */
    Optional<MemberList> load(String cluster) {
        Path file = directory.resolve("members");
        MemberList list;
        try {
            list = MemberList.decode(Files.readAllBytes(file));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException e) {
            throw new IllegalStateException(
                    "Cannot read " + file + ": " + e.getMessage()
                            + ". Replace it with the same file of another member.",
                    e);
        }
        checkCluster(directory, list, cluster);
        return Optional.of(list);
    }

    static void checkCluster(Path directory, MemberList list, String cluster) {
        if (!list.cluster().equals(cluster)) {
            throw new IllegalStateException("The data directory " + directory + " belongs to the cluster \""
                    + list.cluster() + "\", expected \"" + cluster + "\". Choose another directory.");
        }
    }
}
