package carousel.service.satellite.internal.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SharedFileTest {
    private static String file(Map<String, String> credentials) {
        TreeMap<String, String> keys = new TreeMap<>(Map.of(
                "totem.cluster_name", "fleet",
                "totem.crypto_hash", "sha256",
                "totem.keyfile", "/etc/ring.key",
                "maglev.hash_key", "secret",
                "nodelist.node.0.ring0_addr", "10.0.0.1",
                "satellites.rack.nodeid", "2001",
                "satellites.rack.address", "10.1.0.1",
                "satellites.rack.count", "300",
                "satellites.rack.cmap_read", "shop."));
        keys.putAll(credentials);
        return SharedFile.of(keys, 3650);
    }

    @Test
    void hasOnlyTheKeysThatASatelliteNeeds() {
        assertEquals("""
                # The corosync.conf of all satellites, from "carousel satellites config" on a parent.
                totem {
                    version: 2
                    cluster_name: fleet
                    token: 3650
                }

                satellites {
                    # Copy the join secret to this file.
                    secretfile: /etc/join
                    rack {
                        nodeid: 2001
                        address: 10.1.0.1
                        count: 300
                    }
                }""", file(Map.of("satellites.secretfile", "/etc/join")));
    }

    @Test
    void omitsTheParentsCertificate() {
        String file = file(Map.of(
                "satellites.certfile", "/etc/parent.pem",
                "satellites.keyfile", "/etc/parent.key",
                "satellites.cafile", "/etc/ca.pem"));
        assertFalse(file.contains("/etc/parent") || file.contains("ring.key"), file);
        assertTrue(file.contains("certfile: /etc/corosync/satellite.pem\n") && file.contains("cafile: /etc/ca.pem\n"));
    }
}
