package carousel.cluster.internal.store;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Recognises a corosync.conf that another tool generates, and would therefore overwrite. */
public final class OtherManagers {
    public static final String MANUAL_STEPS =
            "To make the change by hand: edit corosync.conf, raise totem.config_version, copy"
                    + " the file and any new key to every node, and run \"corosync-cfgtool -R\" on one "
                    + "(docs/operating/nodes.md).";

    private static final Pattern MARKER =
            Pattern.compile("(?i)ansible[ _]managed|do not (edit|modify)|(managed|generated) (by|with) "
                    + "(ansible|puppet|chef|salt|juju)");

    private static final String APPLIED = "through \"carousel cluster apply\"";

    private OtherManagers() {}

    /** Checks the files of a node that is not managed yet. */
    public static void check(NodeStore store, Path keyFile) throws ClusterException {
        checkFiles(store, keyFile);
        Optional<ConfigText> text = store.currentText();
        // A tool that passes its file to "carousel cluster apply" overwrites nothing.
        if (text.isPresent() && text.get().header().stream().noneMatch(comment -> comment.endsWith(APPLIED))) {
            checkHeader(text.get(), store.configuration().toString());
        }
    }

    /** Omits the check of the comments, because a tool may have passed its file to {@code cluster apply}. */
    public static void checkFiles(NodeStore store, Path keyFile) throws ClusterException {
        Path file = store.configuration();
        Path proxmox = file.resolveSibling("../pve").normalize();
        if (Files.exists(proxmox.resolve("corosync.conf")) || Files.exists(proxmox.resolve(".members"))) {
            throw new ClusterException("Proxmox VE (pmxcfs) manages " + file + ". Use pvecm, or edit "
                    + proxmox.resolve("corosync.conf") + " and raise its config_version.");
        }
        for (Path path : List.of(file, keyFile)) {
            if (Files.isSymbolicLink(path)) {
                throw new ClusterException(
                        path + " is a symbolic link, so another tool may manage it. Replace it with a regular file.\n"
                                + MANUAL_STEPS);
            }
        }
    }

    public static void checkHeader(ConfigText text, String name) throws ClusterException {
        for (String comment : text.header()) {
            if (MARKER.matcher(comment).find()) {
                throw new ClusterException("Another tool manages " + name + ", according to its comment \"" + comment
                        + "\". Make the change with that tool, or delete the comment.");
            }
        }
    }
}
