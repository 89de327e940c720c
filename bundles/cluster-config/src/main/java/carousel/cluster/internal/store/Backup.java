package carousel.cluster.internal.store;

import carousel.common.file.AtomicFiles;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Everything that {@code cluster restore} needs. It has no keys, because a rebuilt cluster makes its own.
 *
 * @param current the agreed configuration. It has the cluster key only if release 0.8.0 or earlier wrote the backup
 * @param isAdopted whether the node had the marker of an adoption
 * @param earlier the history before the current revision, the newest first
 * @param modes null if the node did not know them, or ran release 0.5.0 or earlier
 */
public record Backup(
        Origin origin,
        Revision current,
        boolean isAdopted,
        List<Revision> earlier,
        @Nullable Modes modes) implements ClusterCodec.Writer {
    private static final String MAGIC = "Carousel cluster backup";

    /** The names of the singletons that must not start. */
    public record Modes(List<String> disabled, List<String> frozen) implements ClusterCodec.Writer {
        @Override
        public void write(DataOutputStream out) throws IOException {
            for (List<String> names : List.of(disabled, frozen)) {
                out.writeShort(names.size());
                for (String name : names) {
                    out.writeUTF(name);
                }
            }
        }

        private static Modes read(DataInputStream in) throws IOException {
            return new Modes(
                    ClusterCodec.readList(in, DataInput::readUTF), ClusterCodec.readList(in, DataInput::readUTF));
        }
    }

    /** Creates a backup with as much of the history as fits into {@link ClusterCodec#MAX_BYTES}. */
    public static Backup of(
            Origin origin, Revision newest, boolean isAdopted, RevisionHistory history, @Nullable Modes modes) {
        Revision current = newest.withKey(Bytes.EMPTY);
        List<Revision> earlier = new ArrayList<>();
        int bytes = ClusterCodec.encode(new Backup(origin, current, isAdopted, List.of(), modes))
                .length();
        for (long sequence = current.sequence() - 1; sequence >= RevisionHistory.oldestSequence(current); sequence--) {
            Optional<Revision> revision = history.read(sequence);
            if (revision.isPresent()) {
                bytes += ClusterCodec.encode(out -> write(out, revision.get())).length();
                if (bytes > ClusterCodec.MAX_BYTES) {
                    break;
                }
                earlier.add(revision.get());
            }
        }
        return new Backup(origin, current, isAdopted, List.copyOf(earlier), modes);
    }

    /** Writes a file that only its owner can read. It replaces an earlier backup, but no other file unless told to. */
    public void save(Path file, boolean overwrites) throws ClusterException {
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
                throw new ClusterException("Cannot write " + file + ": it is not a regular file.");
            }
            try {
                load(file);
            } catch (ClusterException e) {
                if (!overwrites) {
                    throw new ClusterException(
                            file + " exists and is not a backup. Choose another name, or replace it with --overwrite.");
                }
            }
        }
        try {
            AtomicFiles.writePrivate(file, ClusterCodec.encode(this).array());
        } catch (IOException e) {
            throw LocalDisk.failure("write", file, e);
        }
    }

    public static Backup load(Path file) throws ClusterException {
        Bytes content = new LocalDisk().read(file);
        if (content == null) {
            throw new ClusterException("The file " + file + " does not exist.");
        }
        try {
            return ClusterCodec.decode(content, Backup::read);
        } catch (IOException e) {
            throw new ClusterException(file + " is not an intact file of \"carousel cluster backup\": "
                    + (e.getMessage() == null ? "it is truncated" : e.getMessage()) + ".");
        }
    }

    @Override
    public void write(DataOutputStream out) throws IOException {
        out.writeUTF(MAGIC);
        origin.write(out);
        write(out, current);
        out.writeBoolean(true); // For nodes of 0.8.0: hide the restored corosync.conf from other users.
        out.writeShort(earlier.size());
        for (Revision revision : earlier) {
            write(out, revision);
        }
        if (isAdopted) {
            // The format has the modes first, so unknown modes need a placeholder.
            (modes == null ? new Modes(List.of(), List.of()) : modes).write(out);
            out.writeBoolean(modes != null);
            out.writeBoolean(isAdopted);
        } else if (modes != null) {
            modes.write(out);
        }
    }

    private static void write(DataOutputStream out, Revision revision) throws IOException {
        revision.write(out);
        Revision.writeOrigin(out, revision);
    }

    private static Backup read(DataInputStream in) throws IOException {
        if (!in.readUTF().equals(MAGIC)) {
            throw new IOException("it has other content");
        }
        Origin origin = Origin.read(in);
        Revision current = readRevision(in);
        in.readBoolean();
        List<Revision> earlier = ClusterCodec.readList(in, Backup::readRevision);
        Modes modes = ClusterCodec.hasExtension(in) ? Modes.read(in) : null;
        boolean hasModes = !ClusterCodec.hasExtension(in) || in.readBoolean();
        boolean isAdopted = ClusterCodec.hasExtension(in) && in.readBoolean();
        return new Backup(origin, current, isAdopted, earlier, hasModes ? modes : null);
    }

    private static Revision readRevision(DataInputStream in) throws IOException {
        return Revision.read(in).with(Origin.read(in));
    }
}
