package carousel.api.config;

import carousel.api.cmap.CmapValue;
import carousel.api.crypto.ClusterSecret;
import carousel.api.crypto.CryptoSettings;
import carousel.api.knet.KnetSettings;
import carousel.api.totem.TotemSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;

/**
 * A validated corosync.conf. Instances can be shared between threads; do not modify their collections.
 *
 * @param file the path of the file
 * @param keys the string value of every key in the file, including unknown keys, by its dotted cmap name
 * @param map the typed cmap entries that result from the file, in byte order. They include the keys that a node derives
 *     at startup ({@code nodelist.local_node_pos}, {@code totem.interface.N.bindnetaddr},
 *     {@code runtime.config.totem.*}). The secret {@code totem.key} is omitted
 * @param clusterName {@code totem.cluster_name}, or an empty string if it is not set
 * @param totem the ring's settings, including the derived timeouts
 * @param knet the link manager's settings
 * @param interfaces the settings of each link, by link number
 * @param nodes the nodelist, in file order
 * @param localPosition the index of this node in {@code nodes}
 * @param stateDirectory {@code system.state_dir}
 * @param system the section {@code system}
 * @param logging the section {@code logging}
 * @param quorum the section {@code quorum}
 * @param access the {@code uidgid} sections
 * @param warnings the warnings that the node should log
 * @param key the cluster key, even if the ring's traffic is unencrypted. If {@code knet.crypto()} is set, this is its
 *     key
 */
public record ClusterConfiguration(
        Path file,
        NavigableMap<String, String> keys,
        NavigableMap<String, CmapValue> map,
        String clusterName,
        TotemSettings totem,
        KnetSettings knet,
        SortedMap<Integer, InterfaceConfiguration> interfaces,
        List<NodeConfiguration> nodes,
        int localPosition,
        Path stateDirectory,
        SystemConfiguration system,
        LoggingConfiguration logging,
        QuorumConfiguration quorum,
        AccessRules access,
        List<String> warnings,
        ClusterSecret key) {

    /** Replaces {@code key} with the key of {@code knet.crypto()} if crypto is configured. */
    public ClusterConfiguration {
        CryptoSettings crypto = knet.crypto();
        if (crypto != null) {
            key = ClusterSecret.of(crypto.key());
        }
    }

    /** Creates a configuration that has a key only if the ring's traffic is encrypted. */
    public ClusterConfiguration(
            Path file,
            NavigableMap<String, String> keys,
            NavigableMap<String, CmapValue> map,
            String clusterName,
            TotemSettings totem,
            KnetSettings knet,
            SortedMap<Integer, InterfaceConfiguration> interfaces,
            List<NodeConfiguration> nodes,
            int localPosition,
            Path stateDirectory,
            SystemConfiguration system,
            LoggingConfiguration logging,
            QuorumConfiguration quorum,
            AccessRules access,
            List<String> warnings) {
        this(
                file,
                keys,
                map,
                clusterName,
                totem,
                knet,
                interfaces,
                nodes,
                localPosition,
                stateDirectory,
                system,
                logging,
                quorum,
                access,
                warnings,
                ClusterSecret.NONE);
    }

    /**
     * Returns whether any link uses the {@code tls} transport. Such a link needs the cluster key to authenticate its
     * peers, even if knet's own encryption is off.
     */
    public boolean hasTlsLink() {
        return interfaces.values().stream().anyMatch(link -> link.transport().equals("tls"));
    }

    /** Returns a copy with another cluster key. The argument is ignored if {@code knet.crypto()} is set. */
    public ClusterConfiguration withKey(ClusterSecret other) {
        return new ClusterConfiguration(
                file,
                keys,
                map,
                clusterName,
                totem,
                knet,
                interfaces,
                nodes,
                localPosition,
                stateDirectory,
                system,
                logging,
                quorum,
                access,
                warnings,
                other);
    }

    /** Returns this node's entry in the nodelist. */
    public NodeConfiguration local() {
        return nodes.get(localPosition);
    }

    /** Returns the ids of the nodes that only vote and relay, because their entry has {@code witness: yes}. */
    public Set<Integer> witnessIds() {
        Set<Integer> ids = new TreeSet<>(Integer::compareUnsigned);
        for (Map.Entry<String, String> key : keys.entrySet()) {
            String name = key.getKey();
            if (name.startsWith("nodelist.node.")
                    && name.endsWith(".witness")
                    && key.getValue().equals("yes")
                    && map.get(name.substring(0, name.lastIndexOf('.')) + ".nodeid")
                            instanceof CmapValue.IntegerValue id) {
                ids.add((int) id.number());
            }
        }
        return ids;
    }

    /**
     * Returns whether this node is a witness. Its {@link #keys} and {@link #map} then lack the sections {@code sam},
     * {@code maglev}, {@code nozzle} and {@code resources}.
     */
    public boolean isWitness() {
        return witnessIds().contains(totem.nodeId());
    }

    /** Returns a copy with another nodelist, in which this node must have the same position. */
    public ClusterConfiguration withNodes(List<NodeConfiguration> others) {
        return new ClusterConfiguration(
                file,
                keys,
                map,
                clusterName,
                totem,
                knet,
                interfaces,
                others,
                localPosition,
                stateDirectory,
                system,
                logging,
                quorum,
                access,
                warnings,
                key);
    }

    /** Returns a copy with different link manager settings. */
    public ClusterConfiguration withKnet(KnetSettings other) {
        return new ClusterConfiguration(
                file,
                keys,
                map,
                clusterName,
                totem,
                other,
                interfaces,
                nodes,
                localPosition,
                stateDirectory,
                system,
                logging,
                quorum,
                access,
                warnings,
                key);
    }
}
