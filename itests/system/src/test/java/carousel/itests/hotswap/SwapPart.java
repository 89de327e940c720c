package carousel.itests.hotswap;

import carousel.itests.fixture.BundleVariant;
import carousel.itests.fixture.NamespaceRing;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A kind of bundle that is swapped at run time: one row of the test matrix. */
public enum SwapPart {
    CRYPTO("carousel.crypto.libcrypto", Guarantee.UNNOTICED),
    COMPRESSION("carousel.compression.zlib", Guarantee.UNNOTICED),
    TRANSPORT("carousel.transport.udp", Guarantee.LEAVES),
    CPG("carousel.service.cpg", Guarantee.CLIENTS_END),
    QUORUM("carousel.service.quorum", Guarantee.SYNCHRONISES),
    CMAP("carousel.service.cmap", Guarantee.SYNCHRONISES),
    CFG("carousel.service.cfg", Guarantee.SYNCHRONISES),
    SHELL("carousel.shell", Guarantee.UNNOTICED),
    CONFIG("carousel.config", Guarantee.UNNOTICED);

    /** The guarantee for swapping the bundle on one node. */
    enum Guarantee {
        /** No message is lost, and the ring does not change. */
        UNNOTICED,
        /** No message is lost. When the bundle returns, the members form a new ring to synchronise it. */
        SYNCHRONISES,
        /** Like {@link #SYNCHRONISES}, but the node's group sessions end and must join again. */
        CLIENTS_END,
        /** The node may leave the ring and rejoin it. The other nodes lose none of their messages. */
        LEAVES
    }

    /** The way in which the bundle is swapped: one column of the test matrix. */
    public enum Change {
        STOP_AND_START,
        UPDATE,
        REPLACE_BY_ANOTHER,
        UNINSTALL_AND_REINSTALL,
        DEPLOY_ONE_NEVER_SEEN
    }

    private final String bundle;
    private final Guarantee guarantee;

    SwapPart(String bundle, Guarantee guarantee) {
        this.bundle = bundle;
        this.guarantee = guarantee;
    }

    String bundle() {
        return bundle;
    }

    /** Returns the guarantee for a change. A node that cannot decompress its peers' messages drops out of the ring. */
    Guarantee guarantee(Change change) {
        boolean isAway = change != Change.UPDATE && change != Change.REPLACE_BY_ANOTHER;
        return this == COMPRESSION && isAway ? Guarantee.LEAVES : guarantee;
    }

    /** Returns the symbolic name of an equivalent third-party bundle. */
    private String other() {
        return bundle + ".other";
    }

    /**
     * The jars that a change needs.
     *
     * @param original the bundle as it is shipped
     * @param newer a copy with a higher version
     * @param other a copy with a different symbolic name
     */
    public record Jars(Path original, Path newer, Path other) {}

    /** Creates the jars in a directory. */
    public Jars jars(Path directory) throws IOException {
        Path original = NamespaceRing.jar(bundle);
        return new Jars(
                original,
                BundleVariant.of(original, bundle, "0.1.1", directory.resolve(bundle + "-newer.jar")),
                BundleVariant.of(original, other(), "1.0.0", directory.resolve(other() + ".jar")));
    }

    /** Returns the {@code BundleSteps} that remove or replace the bundle. An update needs none. */
    public List<String> removalSteps(Change change, Jars jars) {
        return switch (change) {
            case STOP_AND_START -> List.of("stop " + bundle);
            case UPDATE -> List.of();
            case REPLACE_BY_ANOTHER -> List.of("install " + jars.other(), "stop " + bundle);
            case UNINSTALL_AND_REINSTALL, DEPLOY_ONE_NEVER_SEEN -> List.of("uninstall " + bundle);
        };
    }

    /** Returns the steps that bring back the bundle or its replacement. */
    public List<String> restoreSteps(Change change, Jars jars, Path deploy) {
        return switch (change) {
            case STOP_AND_START -> List.of("start " + bundle);
            case UPDATE -> List.of("update " + bundle + " " + jars.newer());
            case REPLACE_BY_ANOTHER -> List.of("start " + bundle, "uninstall " + other());
            case UNINSTALL_AND_REINSTALL -> List.of("install " + jars.original());
            case DEPLOY_ONE_NEVER_SEEN -> List.of("drop " + jars.other() + " " + deployed(deploy), "active " + other());
        };
    }

    /** Returns the steps that restore the framework's original bundles. */
    public List<String> restore(Change change, Jars jars, Path deploy) {
        return switch (change) {
            case STOP_AND_START, REPLACE_BY_ANOTHER, UNINSTALL_AND_REINSTALL -> List.of();
            case UPDATE -> List.of("update " + bundle + " " + jars.original());
            case DEPLOY_ONE_NEVER_SEEN ->
                List.of("remove " + deployed(deploy), "gone " + other(), "install " + jars.original());
        };
    }

    private Path deployed(Path deploy) {
        return deploy.resolve(other() + ".jar");
    }
}
