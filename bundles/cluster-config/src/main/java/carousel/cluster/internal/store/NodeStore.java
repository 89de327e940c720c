package carousel.cluster.internal.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import carousel.api.internal.Adoption;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The files of a member. A revision is first stored in the state file, and then installed as corosync.conf and the key
 * file. An interrupted installation is repeated before the node starts, so both files change together.
 */
public record NodeStore(MemberDisk disk, Path configuration) {
    public static final String PRIVATE = "rw-------";
    public static final Path DEFAULT_KEY_FILE = Path.of("/etc/corosync/authkey");

    private static final String KEY_MODE = "r--------";

    public Path directory() {
        return configuration.resolveSibling("carousel-cluster");
    }

    public Path stateFile() {
        return directory().resolve("state");
    }

    public Path tokenFile() {
        return directory().resolve("tokens");
    }

    /** Returns whether this node has the marker of an {@link Adoption}. */
    public boolean isAdopted() throws ClusterException {
        return disk.read(Adoption.marker(configuration)) != null;
    }

    /** Writes or deletes the marker of an {@link Adoption}. Call it before the first state is saved. */
    public void setAdopted(boolean isAdopted) throws ClusterException {
        Path marker = Adoption.marker(configuration);
        if (isAdopted) {
            String note = "This cluster was adopted, and keeps its failure detection while this file exists.\n";
            disk.write(marker, Bytes.of(note), "rw-r--r--");
        } else {
            disk.delete(marker);
        }
    }

    /** Returns the remedy for a machine that has the state of another member. */
    public String adviceForClone(String owner) {
        return "If its address has changed, see docs/operating/nodes.md. If this machine is a clone, its directory "
                + directory() + " belongs to " + owner
                + ". Then delete it here, restart the node, and run the command that \"carousel cluster token\" prints"
                + " on a member, with \"adopt\" instead of \"join\" if this node is in the nodelist.";
    }

    public static Path keyFile(String setting) {
        return setting.isEmpty() ? DEFAULT_KEY_FILE : Path.of(setting);
    }

    /** Returns the stored state, or null if the node is not managed. */
    public @Nullable MemberState load() throws ClusterException {
        Bytes content = disk.read(stateFile());
        try {
            return content == null ? null : ClusterCodec.decode(content, MemberState::read);
        } catch (IOException e) {
            throw new ClusterException("Cannot use " + stateFile() + ": " + e.getMessage()
                    + ". Delete it, and run \"carousel cluster adopt ADDRESS TOKEN\" with a token from another node.");
        }
    }

    public MemberState save(MemberState state) throws ClusterException {
        disk.write(stateFile(), ClusterCodec.encode(state), PRIVATE);
        return state;
    }

    public ConfigText readText(Path file) throws ClusterException {
        Bytes content = disk.read(file);
        if (content == null) {
            throw new ClusterException("The file " + file + " does not exist.");
        }
        try {
            return ConfigText.parse(content);
        } catch (IOException e) {
            throw new ClusterException("Cannot use " + file + ": " + e.getMessage() + ".");
        }
    }

    /** Hides the files from other users. An earlier release, another tool or an adopted cluster may have exposed them. */
    public void makePrivate(MemberState state) throws ClusterException {
        for (Path file : List.of(configuration, keyFile(state.local().keyFile()), directory(), stateFile())) {
            disk.makePrivate(file);
        }
    }

    /**
     * Reinstalls the agreed files if an edit has dropped the cipher from corosync.conf, and returns the new state. A node
     * would otherwise start unencrypted, although no file says so.
     */
    public MemberState keepCipher(MemberState state, Consumer<String> notices) throws ClusterException {
        boolean isOmitted = currentText().filter(text -> !text.mayHaveCipher()).isPresent();
        ConfigText agreed = state.committed().text();
        boolean isEncrypted = agreed.value("totem", "crypto_cipher")
                .map(cipher -> !cipher.equals("none"))
                .orElse(agreed.value("totem", "secauth").orElse("off").equals("on"));
        if (!isEncrypted || !isOmitted || !isTextEdited(state) || isReassigned(state)) {
            return state;
        }
        notices.accept(configuration + " has lost its crypto_cipher, so the node restores the cluster's file.");
        return install(state, notices);
    }

    /** Returns the current corosync.conf, unless it is missing or malformed. */
    public Optional<ConfigText> currentText() {
        try {
            return Optional.of(readText(configuration));
        } catch (ClusterException e) {
            return Optional.empty();
        }
    }

    /** Returns a node's own form of the configuration. Only the path of the key file differs between nodes. */
    public static ConfigText localText(ConfigText shared, String keyFile) {
        return keyFile.isEmpty() ? shared.without("totem", "keyfile") : shared.with("totem", "keyfile", keyFile);
    }

    /** Compares two files, apart from the lines that the nodes maintain themselves. */
    public static boolean isSameFile(ConfigText first, ConfigText second) {
        return localText(first, "")
                .without("totem", "config_version")
                .equals(localText(second, "").without("totem", "config_version"));
    }

    public boolean isTextEdited(MemberState state) throws ClusterException {
        return differs(configuration, state.installed().textDigest());
    }

    public boolean isKeyEdited(MemberState state) throws ClusterException {
        return differs(keyFile(state.local().keyFile()), state.installed().keyDigest());
    }

    private boolean differs(Path file, String digest) throws ClusterException {
        Bytes content = disk.read(file);
        return content == null || !content.digest().equals(digest);
    }

    /** Returns whether init or join stored the state but not corosync.conf, without which no node can start. */
    public boolean isSetupUnfinished() throws ClusterException {
        MemberState state = disk.read(configuration) == null ? load() : null;
        return state != null && state.installed().sequence() == 0;
    }

    /** Returns whether the machine was set up for another cluster without removing its state. */
    public boolean isReassigned(MemberState state) {
        return state.installed().sequence() > 0
                && currentText()
                        .filter(text -> !text.sections("totem").isEmpty()
                                && !text.clusterName()
                                        .equals(state.committed().text().clusterName()))
                        .isPresent();
    }

    /**
     * Writes the committed revision to the key file and corosync.conf, and returns the new state.
     *
     * @param notices receives a message for each backup of a file that this class had not written
     */
    public MemberState install(MemberState state, Consumer<String> notices) throws ClusterException {
        Revision revision = state.committed();
        Bytes text = localText(revision.text(), state.local().keyFile()).bytes();
        replace(
                keyFile(state.local().keyFile()),
                revision.key(),
                state.installed().keyDigest(),
                KEY_MODE,
                notices);
        replace(configuration, text, state.installed().textDigest(), PRIVATE, notices);
        MemberState.Installed installed = new MemberState.Installed(
                revision.sequence(), text.digest(), revision.key().digest());
        return save(new MemberState(state.local(), revision, state.vote(), installed));
    }

    /**
     * Writes those of the secrets that a configuration names.
     *
     * @param notices receives a message for each backup of a file with other content
     */
    public void install(JoinSecrets secrets, ConfigText text, Consumer<String> notices) throws ClusterException {
        for (Map.Entry<String, Bytes> secret : secrets.byFile().entrySet()) {
            if (JoinSecrets.files(text).contains(secret.getKey())) {
                replace(Path.of(secret.getKey()), secret.getValue(), "", KEY_MODE, notices);
            }
        }
    }

    private void replace(Path file, Bytes content, String knownDigest, String mode, Consumer<String> notices)
            throws ClusterException {
        Bytes old = disk.read(file);
        if (Objects.equals(content, old)) {
            return;
        }
        if (old != null && !old.digest().equals(knownDigest)) {
            notices.accept("Saved the previous " + file + " as " + backUp(file, old, ".backup") + ".");
        }
        disk.write(file, content, mode);
    }

    /** Renames a file if it exists, without replacing an earlier backup. Returns its new path. */
    public Optional<Path> moveAside(Path file, String suffix) throws ClusterException {
        Bytes content = disk.read(file);
        if (content == null) {
            return Optional.empty();
        }
        Path backup = backUp(file, content, suffix);
        disk.delete(file);
        return Optional.of(backup);
    }

    /** Deletes the key file, and the copies of it and of the state that have the cluster's key. */
    public void eraseKey(MemberState state) throws ClusterException {
        Path keyFile = keyFile(state.local().keyFile());
        Bytes key = state.committed().key();
        deleteCopies(keyFile, ".backup", key);
        deleteCopies(keyFile, ".removed", key); // Earlier releases left this file at a removal.
        deleteCopies(stateFile(), ".backup", key);
        disk.delete(keyFile);
    }

    private void deleteCopies(Path file, String suffix, Bytes key) throws ClusterException {
        for (int number = 1; ; number++) {
            Path copy = copyOf(file, suffix, number);
            Bytes content = disk.read(copy);
            if (content == null) {
                return;
            }
            if (new String(content.array(), ISO_8859_1).contains(new String(key.array(), ISO_8859_1))) {
                disk.delete(copy);
            }
        }
    }

    private static Path copyOf(Path file, String suffix, int number) {
        return file.resolveSibling(file.getFileName() + suffix + (number == 1 ? "" : "." + number));
    }

    private Path backUp(Path file, Bytes content, String suffix) throws ClusterException {
        for (int number = 1; ; number++) {
            Path backup = copyOf(file, suffix, number);
            Bytes existing = disk.read(backup);
            if (existing == null || existing.equals(content)) {
                disk.write(backup, content, PRIVATE);
                return backup;
            }
        }
    }
}
