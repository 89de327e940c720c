package carousel.itests.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.CorosyncCluster;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.RejectingFirewall;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs Debian's Pacemaker with diskless sbd on three Carousel nodes. A node without quorum resets itself after the
 * watchdog timeout, and the others take over its resources after twice that time. This is safe only if the node loses
 * quorum in time.
 */
class DisklessSbdIT {
    /** Longer than the watchdog timeout, so that Pacemaker's margin cannot hide an overlap of one token timeout. */
    private static final String TOKEN_MILLIS = "10000";

    /** Exists on a host while the resource runs there. */
    private static final String STATE_FILE = "/run/dummy.state";

    private static final String DUMMY = """
            <primitive id="dummy" class="ocf" provider="pacemaker" type="Dummy">
              <instance_attributes id="parameters"><nvpair id="state" name="state" value="%s"/></instance_attributes>
            </primitive>""".formatted(STATE_FILE);

    @TempDir
    Path directory;

    private CorosyncCluster cluster;
    private final Map<Integer, SbdHost> hosts = new TreeMap<>();

    @AfterEach
    void stop() throws IOException, InterruptedException {
        hosts.values().forEach(SbdHost::powerOff);
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void resourceNeverRunsTwiceBehindARejectingFirewall() throws Exception {
        Optional<String> missing = PacemakerIT.missing()
                .or(() -> Files.exists(Path.of("/usr/sbin/sbd"))
                        ? Optional.empty()
                        : Optional.of("sbd is missing (.ci/run installs it)"));
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        startHosts();
        // A negative timeout selects twice the watchdog timeout.
        hosts.get(1).run("crm_attribute", "--name=stonith-watchdog-timeout", "--update=-1");
        hosts.get(1).run("cibadmin", "--scope=resources", "--create", "--xml-text", DUMMY);
        Await.until("the resource runs", () -> !owners().isEmpty());
        int victim = owners().get(0);
        assertEquals(List.of(1, 2, 3), hostsThatAreUp());

        RejectingFirewall.enable(cluster, victim);
        Await.until("another host runs the resource", () -> owners().stream().anyMatch(owner -> owner != victim));

        // A resource can take any time to stop, so only the reset shows that it cannot run twice.
        assertFalse(hosts.get(victim).isUp(), "the resource was started while its previous host was still up");
        assertEquals(2, hostsThatAreUp().size(), "only the isolated host is reset");
        assertEquals(1, owners().size());
    }

    private void startHosts() throws IOException, InterruptedException {
        cluster = new CorosyncCluster(
                "sbd" + ProcessHandle.current().pid(), "--nodes", "3", "--no-start", "--token", TOKEN_MILLIS);
        List<NodeProcess> nodes = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            SbdHost host = new SbdHost(cluster, id, directory.resolve("host" + id));
            hosts.put(id, host);
            nodes.add(host.startNode());
        }
        for (NodeProcess node : nodes) {
            node.awaitMembers(1, 2, 3);
        }
        for (SbdHost host : hosts.values()) {
            host.startSbdAndPacemaker();
        }
        Await.untilAsserted("Pacemaker is online on all hosts", () -> {
            String status = hosts.get(1).run("crm_mon", "-1");
            assertTrue(status.contains("Online: [ node1 node2 node3 ]"), status);
        });
    }

    private List<Integer> owners() {
        return hosts.keySet().stream()
                .filter(id -> hosts.get(id).hasFile(STATE_FILE))
                .toList();
    }

    private List<Integer> hostsThatAreUp() {
        return hosts.keySet().stream().filter(id -> hosts.get(id).isUp()).toList();
    }
}
