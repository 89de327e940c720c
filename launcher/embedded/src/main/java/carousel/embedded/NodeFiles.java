package carousel.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;

import carousel.framework.ConfigurationText;
import carousel.framework.ConfigurationText.Member;
import carousel.text.file.AtomicFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Writes the files of a node that a builder has configured. All methods block on the disk. */
final class NodeFiles {
    private final Path directory;
    private final ConfigurationText settings;
    private final Map<String, String> linkKeys;

    NodeFiles(Path directory, ConfigurationText settings, Map<String, String> linkKeys) {
        this.directory = directory;
        this.settings = settings;
        this.linkKeys = linkKeys;
    }

    Path configuration() {
        return directory.resolve("corosync.conf");
    }

    /** Writes the cluster key, readable only by its owner, and refers to it in the configuration. */
    void writeKey(byte[] key) throws IOException {
        Path file = directory.resolve("authkey");
        Files.deleteIfExists(file);
        Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.write(file, key);
        settings.set("totem.keyfile", file.toString());
    }

    /**
     * Writes corosync.conf. A node that the list lacks is added to it, so that the node can run while it waits to become
     * a member. The members drop its packets, and it has no quorum on its own.
     */
    void writeConfiguration(MemberList list, Member self) throws IOException {
        List<Member> members = new ArrayList<>(list.members());
        if (!list.contains(self)) {
            members.removeIf(
                    other -> other.id() == self.id() || !Collections.disjoint(other.addresses(), self.addresses()));
            members.add(self);
        }
        AtomicFiles.writeVolatile(
                configuration(), settings.text(members, linkKeys).getBytes(UTF_8));
    }

    /** Stores a list so that it survives a power loss. A builder's list is not stored, so a later builder can change it. */
    void store(MemberList list) throws IOException {
        if (list.version() > 0) {
            AtomicFiles.writeDurable(directory.resolve("members"), list.encode());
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
        if (!list.cluster().equals(cluster)) {
            throw new IllegalStateException("The data directory " + directory + " belongs to the cluster \""
                    + list.cluster() + "\", expected \"" + cluster + "\". Choose another directory.");
        }
        return Optional.of(list);
    }
}
