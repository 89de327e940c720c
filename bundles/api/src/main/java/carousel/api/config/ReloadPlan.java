package carousel.api.config;

import carousel.api.cmap.CmapValue;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * The changes that a reload applies to a running node (config reference 9). A plan contains only valid changes, because
 * an invalid configuration causes a {@link ConfigurationException} instead.
 *
 * @param running the current configuration
 * @param next the configuration after the reload. Read-only keys, the ports of existing links and the link mode keep
 *     their current values
 * @param keys every cmap key that is added, removed or changed, in byte order
 * @param notices one message for each read-only key whose change is ignored, in Corosync's wording and order
 * @param addedNodes the nodes with new ids, in file order
 * @param removedNodes the nodes whose ids are no longer in the file
 * @param links the changes to links and to this node's own link addresses, with removals before additions
 * @param totemKeys the names of the changed ring settings, such as {@code totem.token}, including derived ones
 */
public record ReloadPlan(
        ClusterConfiguration running,
        ClusterConfiguration next,
        SortedMap<String, KeyChange> keys,
        List<String> notices,
        List<NodeConfiguration> addedNodes,
        List<NodeConfiguration> removedNodes,
        List<LinkChange> links,
        SortedSet<String> totemKeys) {

    /**
     * The change of one cmap key.
     *
     * @param before the old value, or null if the key is added
     * @param after the new value, or null if the key is removed
     */
    public record KeyChange(
            @Nullable CmapValue before, @Nullable CmapValue after) {}

    /**
     * The change of one link.
     *
     * @param kind the type of the change
     * @param nodeId the id of the peer, or this node's id if its own address on the link is opened or closed
     * @param linkNumber 0 to 7
     */
    public record LinkChange(Kind kind, int nodeId, int linkNumber) {
        /** The type of a link change. */
        public enum Kind {
            /** The link is closed and removed. */
            REMOVED,
            /** The link is opened with the address, port and transport of {@link ReloadPlan#next}. */
            ADDED,
            /** The link stays open, and its priority, ping timers, precision or pong count changes. */
            SETTINGS
        }
    }

    /** Returns whether the reload changes nothing. */
    public boolean isEmpty() {
        return keys.isEmpty() && !cryptoChanged() && !keyChanged() && links.isEmpty();
    }

    /**
     * Returns whether the cipher, hash, crypto model or key changes. Nodes roll out such a change in three phases
     * (config reference 9.4). If the ring is unencrypted, a changed key is considered only when the node has a TLS
     * link, because such links authenticate with the key.
     */
    public boolean cryptoChanged() {
        return !Objects.equals(running.knet().crypto(), next.knet().crypto()) || (running.hasTlsLink() && keyChanged());
    }

    /** Returns whether the cluster key changes, whether or not the ring's traffic is encrypted. */
    public boolean keyChanged() {
        return !running.key().equals(next.key());
    }

    /** Returns whether the compression of outgoing messages changes. */
    public boolean compressionChanged() {
        return !Objects.equals(running.knet().compression(), next.knet().compression());
    }

    /** Returns whether the log destinations or levels change. */
    public boolean loggingChanged() {
        return !running.logging().equals(next.logging());
    }

    /** Returns whether the votes or quorum options change. */
    public boolean quorumChanged() {
        return !running.quorum().equals(next.quorum());
    }

    /** Returns whether the users or groups that may connect to the node change. */
    public boolean accessChanged() {
        return !running.access().equals(next.access());
    }
}
