package carousel.cluster.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The files of a member. A revision is first stored in the state file, and then installed as corosync.conf and the key
 * file. An interrupted installation is repeated before the node starts, so both files change together.
 */
record NodeStore(MemberDisk disk, Path configuration) {
    static final String PRIVATE = "rw-------";
    static final Path DEFAULT_KEY_FILE = Path.of("/etc/corosync/authkey");

    Path directory() {
        return configuration.resolveSibling("carousel-cluster");
    }

    Path stateFile() {
        return directory().resolve("state");
    }

    Path tokenFile() {
        return directory().resolve("tokens");
    }

    static Path keyFile(String setting) {
        return setting.isEmpty() ? DEFAULT_KEY_FILE : Path.of(setting);
    }

    /** Returns the stored state, or null if the node is not managed. */
    @Nullable
    MemberState load() throws ClusterException {
        Bytes content = disk.read(stateFile());
        try {
            return content == null ? null : ClusterCodec.decode(content, MemberState::read);
        } catch (IOException e) {
            throw new ClusterException("Cannot use " + stateFile() + ": " + e.getMessage()
                    + ". Delete it, and run \"carousel cluster adopt ADDRESS TOKEN\" with a token from another node.");
        }
    }

    MemberState save(MemberState state) throws ClusterException {
        disk.write(stateFile(), ClusterCodec.encode(state), PRIVATE);
        return state;
    }

    ConfigText readText(Path file) throws ClusterException {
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

    /** Returns the current corosync.conf, unless it is missing or malformed. */
    Optional<ConfigText> currentText() {
        try {
            return Optional.of(readText(configuration));
        } catch (ClusterException e) {
            return Optional.empty();
        }
    }

    /** Returns a node's own form of the configuration. Only the path of the key file differs between nodes. */
    static ConfigText localText(ConfigText shared, String keyFile) {
        return keyFile.isEmpty() ? shared.without("totem", "keyfile") : shared.with("totem", "keyfile", keyFile);
    }

    /** Compares two files, apart from the lines that the nodes maintain themselves. */
    static boolean isSameFile(ConfigText first, ConfigText second) {
        return localText(first, "")
                .without("totem", "config_version")
                .equals(localText(second, "").without("totem", "config_version"));
    }

    boolean isTextEdited(MemberState state) throws ClusterException {
        return differs(configuration, state.installed().textDigest());
    }

    boolean isKeyEdited(MemberState state) throws ClusterException {
        return differs(keyFile(state.local().keyFile()), state.installed().keyDigest());
    }

    private boolean differs(Path file, String digest) throws ClusterException {
        Bytes content = disk.read(file);
        return content == null || !content.digest().equals(digest);
    }

    /** Returns whether init or join stored the state but not corosync.conf, without which no node can start. */
    boolean isSetupUnfinished() throws ClusterException {
        MemberState state = disk.read(configuration) == null ? load() : null;
        return state != null && state.installed().sequence() == 0;
    }

    /** Returns whether the machine was set up for another cluster without removing its state. */
    boolean isReassigned(MemberState state) {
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
    MemberState install(MemberState state, Consumer<String> notices) throws ClusterException {
        Revision revision = state.committed();
        Bytes text = localText(revision.text(), state.local().keyFile()).bytes();
        replace(
                keyFile(state.local().keyFile()),
                revision.key(),
                state.installed().keyDigest(),
                "r--------",
                notices);
        replace(configuration, text, state.installed().textDigest(), "rw-r--r--", notices);
        MemberState.Installed installed = new MemberState.Installed(
                revision.sequence(), text.digest(), revision.key().digest());
        return save(new MemberState(state.local(), revision, state.vote(), installed));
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
    Optional<Path> moveAside(Path file, String suffix) throws ClusterException {
        Bytes content = disk.read(file);
        if (content == null) {
            return Optional.empty();
        }
        Path backup = backUp(file, content, suffix);
        disk.delete(file);
        return Optional.of(backup);
    }

    private Path backUp(Path file, Bytes content, String suffix) throws ClusterException {
        for (int number = 1; ; number++) {
            Path backup = file.resolveSibling(file.getFileName() + suffix + (number == 1 ? "" : "." + number));
            Bytes existing = disk.read(backup);
            if (existing == null || existing.equals(content)) {
                disk.write(backup, content, PRIVATE);
                return backup;
            }
        }
    }
}
