package carousel.embedded.internal.members;

import static java.nio.charset.StandardCharsets.UTF_8;

import carousel.common.file.AtomicFiles;
import carousel.embedded.internal.LibraryLog;
import carousel.embedded.internal.members.NodeIds.Assignment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The file {@code node-ids} of a data directory. Its first line has this node's id, and says whether the node has been
 * available with it ("confirmed") or not ("provisional"). A {@link MemberList} follows. All methods block on the disk.
 */
public final class NodeIdFile {
    private static final Logger LOG = LibraryLog.LOGGER;
    private static final String NAME = "node-ids";
    private static final String CONFIRMED = "confirmed";
    private static final String PROVISIONAL = "provisional";
    private static final Pattern CONTENT =
            Pattern.compile("node ([0-9]{1,5}) (" + CONFIRMED + "|" + PROVISIONAL + ")\\R(.*)", Pattern.DOTALL);
    private static final Pattern CONFIGURED_NODE = Pattern.compile("nodeid: ([0-9]{1,5})\\s+ring0_addr: (\\S+)");

    /** @param ownId the id of the directory's node, or 0 if it is unknown */
    record Stored(MemberList members, int ownId) {
        boolean allows(int id) {
            return ownId == 0 || ownId == id;
        }
    }

    private final @Nullable Path directory;

    /** The id of an earlier start that never became available, or 0. */
    private int provisionalId;

    /** @param directory null if the node has no data directory; nothing is stored then */
    public NodeIdFile(@Nullable Path directory) {
        this.directory = directory;
    }

    boolean isDurable() {
        return directory != null;
    }

    /**
     * Returns the confirmed ids, or empty if the node has never been available.
     *
     * @throws IllegalStateException if the file is damaged or belongs to another cluster
     */
    Optional<Stored> load(String cluster, String ownAddress) throws IOException {
        if (directory == null) {
            return Optional.empty();
        }
        Path file = directory.resolve(NAME);
        if (!Files.exists(file)) {
            return migrate(directory, cluster, ownAddress);
        }
        try {
            Matcher content = CONTENT.matcher(Files.readString(file));
            if (!content.matches()) {
                throw new IOException("the first line is invalid");
            }
            MemberList members = MemberList.decode(content.group(3).getBytes(UTF_8));
            NodeFiles.checkCluster(directory, members, cluster);
            int ownId = Integer.parseInt(content.group(1));
            if (content.group(2).equals(CONFIRMED)) {
                return Optional.of(new Stored(members, ownId));
            }
            provisionalId = ownId;
            return Optional.empty();
        } catch (IOException e) {
            throw new IllegalStateException(
                    "Cannot read " + file + ": " + e.getMessage()
                            + ". Delete it, and the node takes the ids of its last start.",
                    e);
        }
    }

    /** Takes the ids of release 0.3.0 from the configuration of its last start, before that file is overwritten. */
    private Optional<Stored> migrate(Path data, String cluster, String ownAddress) throws IOException {
        Path configuration = data.resolve(NodeFiles.CONFIGURATION);
        if (!Files.exists(configuration) || !Files.exists(data.resolve(NodeFiles.COORDINATOR_DIRECTORY))) {
            return Optional.empty();
        }
        String text = new String(Files.readAllBytes(configuration), UTF_8);
        MemberList members = MemberList.empty(cluster);
        try {
            for (MatchResult node : CONFIGURED_NODE.matcher(text).results().toList()) {
                members = members.with(Integer.parseInt(node.group(1)), List.of(node.group(2)));
            }
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
        // The file is not synced, so a power loss can damage it. The replicated state still rejects another node id.
        if (members.ids().isEmpty() || !text.contains("cluster_name: " + cluster + "\n")) {
            return Optional.empty();
        }
        Stored stored = new Stored(members, members.idOf(ownAddress));
        storeConfirmed(stored);
        return Optional.of(stored);
    }

    /** Records the id of a node that has never been available, and frees the directory if that id has changed. */
    void storeProvisional(Assignment chosen) throws IOException {
        int id = chosen.self().id();
        if (directory == null || id == provisionalId) {
            return;
        }
        Path state = directory.resolve(NodeFiles.COORDINATOR_DIRECTORY);
        if (provisionalId != 0 && Files.exists(state)) {
            // The store accepts only the id that created it. Without it, the node is a new member (Z-1).
            Path unused = Files.createTempDirectory(directory, "unused-node-" + provisionalId + "-");
            Files.move(state, unused, StandardCopyOption.REPLACE_EXISTING);
            LOG.info(
                    "The node never became available as node {}. Its data has been moved to {}", provisionalId, unused);
        } else if (Files.exists(state)) {
            return; // The state is older than this file, so its id is unknown and it must never be moved.
        }
        write(PROVISIONAL, new Stored(chosen.members(), id));
    }

    void storeConfirmed(Stored stored) throws IOException {
        write(CONFIRMED, stored);
    }

    private void write(String kind, Stored stored) throws IOException {
        if (directory != null) {
            String text = "node " + stored.ownId() + " " + kind + "\n"
                    + new String(stored.members().encode(), UTF_8);
            AtomicFiles.writeDurable(directory.resolve(NAME), text.getBytes(UTF_8));
        }
    }
}
