package carousel.api.config;

import carousel.api.cmap.CmapValue;
import carousel.api.crypto.ClusterSecret;
import carousel.api.crypto.CryptoSettings;
import carousel.api.knet.KnetSettings;
import carousel.api.totem.TotemSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.SortedMap;

/**
 * A checked corosync.conf.
 *
 * @param file where it was read from
 * @param keys every key of the file with its text, unknown ones too, by the dotted path of the configuration map
 * @param map the configuration map's part that comes from the file, typed, in byte order: the keys of the file, and those a
 *     daemon makes of them at its start ({@code nodelist.local_node_pos}, {@code totem.interface.N.bindnetaddr}, {@code
 *     runtime.config.totem.*}); without {@code totem.key}, which is a secret
 * @param clusterName {@code totem.cluster_name}, empty when not set
 * @param totem the ring's settings, all formulas applied
 * @param knet the link manager's settings
 * @param interfaces settings of each link by its number
 * @param nodes the nodelist, in file order
 * @param localPosition index of this node in {@code nodes}
 * @param stateDirectory {@code system.state_dir}
 * @param system the section {@code system}
 * @param logging the section {@code logging}
 * @param quorum the section {@code quorum}
 * @param access the sections {@code uidgid}
 * @param warnings sentences worth a log line
 * @param key the cluster key, also if the ring's traffic is unencrypted; always the key of {@code knet.crypto()} if that
 *     is set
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

    /** Takes the key from the crypto settings if there are any. */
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

    /** Returns whether a link authenticates its peers with the cluster key, which it needs even without knet's crypto. */
    public boolean hasTlsLink() {
        return interfaces.values().stream().anyMatch(link -> link.transport().equals("tls"));
    }

    /** Returns a copy with another cluster key. The key of the crypto settings takes precedence. */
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

    /** This node. */
    public NodeConfiguration local() {
        return nodes.get(localPosition);
    }

    /** The same with other settings of the link manager. */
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
