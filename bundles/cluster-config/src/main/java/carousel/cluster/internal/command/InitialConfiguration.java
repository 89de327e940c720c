package carousel.cluster.internal.command;

import carousel.cluster.internal.store.Bytes;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.ConfigText;
import carousel.cluster.internal.store.ListedNode;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/** Creates the corosync.conf of a new cluster, and recognises the example that it may replace. */
public final class InitialConfiguration {
    @SuppressWarnings("InlineFormatString") // the file is easier to read on its own
    private static final String TEMPLATE = """
            # Run "carousel cluster edit" to change this file on all nodes.

            totem {
                version: 2
                cluster_name: %s
                cluster_uuid: %s
                config_version: 1
                transport: knet
                crypto_cipher: aes256
                crypto_hash: sha256
                failure_detection: adaptive
            }

            nodelist {
                node {
                    name: %s
                    nodeid: 1
                }
            }

            quorum {
                provider: corosync_votequorum
            }

            logging {
                to_syslog: yes
            }
            """;

    private static final Set<String> DEBIAN_EXAMPLE = Set.of(
            "totem.version: 2",
            "totem.cluster_name: debian",
            "totem.crypto_cipher: none",
            "totem.crypto_hash: none",
            "quorum.provider: corosync_votequorum",
            "nodelist.node[1].name: node1",
            "nodelist.node[1].nodeid: 1",
            "nodelist.node[1].ring0_addr: 127.0.0.1");

    private InitialConfiguration() {}

    public static ConfigText create(String clusterName, UUID uuid, String nodeName, List<String> addresses)
            throws ClusterException {
        try {
            ConfigText text = ConfigText.parse(Bytes.of(TEMPLATE.formatted(
                    ListedNode.checkName(clusterName),
                    uuid.toString().replace("-", ""),
                    ListedNode.checkName(nodeName))));
            for (int link = 0; link < addresses.size(); link++) {
                text = text.with(
                        ListedNode.PATH, ListedNode.addressKey(link), ListedNode.checkAddress(addresses.get(link)));
            }
            return text;
        } catch (IOException e) {
            throw new IllegalStateException("The template of corosync.conf is malformed.", e);
        }
    }

    /**
     * Returns whether a file has only the settings of Debian's example. Its section logging differs between releases.
     */
    static boolean isExample(ConfigText text) {
        return text.settings().stream()
                .allMatch(setting -> setting.startsWith("logging.") || DEBIAN_EXAMPLE.contains(setting));
    }
}
