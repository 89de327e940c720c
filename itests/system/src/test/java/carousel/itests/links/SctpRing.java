package carousel.itests.links;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itests.configuration.ReloadRing;
import carousel.itests.fixture.Await;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.NodeBundles;
import carousel.itests.fixture.traffic.GroupPeer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a daemon, node 1, and a Carousel node over SCTP. {@link SctpIT} runs it under a kernel with SCTP. */
@Timeout(240)
class SctpRing {
    @TempDir
    Path directory;

    private NamespaceRing ring;

    @AfterEach
    void close() throws IOException, InterruptedException {
        if (ring != null) {
            ring.close();
        }
    }

    /** By default the kernel tries a peer again after 3, 9, 21 and more seconds. Sockets take these settings when they are made. */
    private static void setShortSctpTimeouts(NamespaceRing ring, int id) throws IOException, InterruptedException {
        ring.cluster()
                .run(
                        "exec",
                        Integer.toString(id),
                        "sysctl",
                        "-qw",
                        "net.sctp.rto_min=200",
                        "net.sctp.rto_initial=500",
                        "net.sctp.rto_max=1000");
    }

    /** A daemon, node 1, and a node of Carousel, node 2. */
    private void start(String... options) throws IOException, InterruptedException {
        ring = NamespaceRing.prepared(directory, 1, 1, SctpRing::setShortSctpTimeouts, options);
    }

    /** Sends messages of many lengths from both nodes, and checks that both deliver them in the same order. */
    private void exchangeMessages(String group) throws IOException, InterruptedException {
        List<GroupPeer> peers = List.of(ring.join(1, group, group + "1"), ring.join(2, group, group + "2"));
        for (GroupPeer peer : peers) {
            peer.awaitMembers(2);
        }
        for (GroupPeer peer : peers) {
            peer.send(100, 1, "100000");
        }
        for (GroupPeer peer : peers) {
            peer.awaitCount(200);
        }
        peers.get(0).messages().assertSameAs(peers.get(1).messages());
    }

    /** Counts the packets that pass the bridge with the configured code point. */
    private void exchangeWithCodePoint(String group, String family) throws IOException, InterruptedException {
        nft("add table bridge marks");
        nft("add chain bridge marks passing { type filter hook forward priority 0 ; }");
        nft("add rule bridge marks passing " + family + " dscp 46 counter");
        exchangeMessages(group);
        String rules = nft("list table bridge marks");
        assertTrue(rules.contains("counter packets ") && !rules.contains("counter packets 0 "), rules);
        assertFalse(ring.log(2).contains("without ip_dscp"), ring.log(2));
    }

    private String nft(String command) throws IOException, InterruptedException {
        return ring.cluster().run("exec", "sw", "nft", command);
    }

    private String links() throws IOException, InterruptedException {
        return ring.cluster().run("exec", "1", "corosync-cfgtool", "-n");
    }

    @Test
    void sealedTrafficAndACut() throws Exception {
        start("--set", "interface.0.knet_transport=sctp", "--crypto", "aes256/sha256", "--set", "totem.ip_dscp=46");
        assertTrue(links().contains("sctp (10.77.0.1->10.77.0.2) enabled connected"), links());
        exchangeWithCodePoint("sealed", "ip");
        ring.cluster().run("partition", "1", "2");
        ring.awaitRing(1);
        ring.awaitRing(2);
        ring.cluster().run("heal");
        ring.awaitRing(1, 2);
        exchangeMessages("again");
    }

    @Test
    void clearTrafficOverIpv6() throws Exception {
        start("--set", "interface.0.knet_transport=sctp", "--ip", "6", "--set", "totem.ip_dscp=46");
        exchangeWithCodePoint("clear", "ip6");
    }

    /** The ring does not change, because the UDP link takes over. */
    @Test
    void theBundleIsReplacedUnderLoad() throws Exception {
        ReloadRing loaded = new ReloadRing(directory, 1, 1, "--links", "2", "--set", "interface.1.knet_transport=sctp");
        ring = loaded.ring();
        awaitBothLinks();
        loaded.underLoad(1, 2, () -> {
            NodeBundles bundles = new NodeBundles(ring.node(2));
            bundles.take(List.of("stop carousel.transport.sctp"));
            Await.until(
                    "the link is down",
                    () -> !links().contains("LINK: 1 sctp (10.77.1.1->10.77.1.2) enabled connected"));
            bundles.take(List.of("start carousel.transport.sctp"));
            awaitBothLinks();
        });
    }

    private void awaitBothLinks() throws InterruptedException {
        Await.until(
                "both links are up",
                () -> links().contains("LINK: 0 udp (10.77.0.1->10.77.0.2) enabled connected")
                        && links().contains("LINK: 1 sctp (10.77.1.1->10.77.1.2) enabled connected"));
    }
}
