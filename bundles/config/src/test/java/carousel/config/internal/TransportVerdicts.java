package carousel.config.internal;

import static carousel.config.internal.Verdicts.HOST;
import static carousel.config.internal.Verdicts.NODES;
import static carousel.config.internal.Verdicts.node;
import static carousel.config.internal.Verdicts.nodelist;
import static carousel.config.internal.Verdicts.totem;

import carousel.config.internal.Verdicts.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The results of {@code corosync -t} (3.1.7) for the transports udp and udpu. */
final class TransportVerdicts {
    private static final String PARSE_ERROR = "parse error in config: ";
    private static final String CLUSTER = "cluster_name: x";
    private static final String ENCRYPTED = "crypto_cipher: aes256\ncrypto_hash: sha256\nkey: " + "k".repeat(127);
    private static final String TOO_MANY = PARSE_ERROR + "2 is too many configured interfaces for non-Knet transport.";
    private static final String NO_CRYPTO =
            PARSE_ERROR + "crypto_cipher & crypto_hash are only valid for the Knet transport.";
    private static final String TWO_LINKS = nodelist(
            node(HOST, 1, "ring0_addr: 127.0.0.1", "ring1_addr: 127.0.1.1"),
            node("other", 2, "ring0_addr: 127.0.0.2", "ring1_addr: 127.0.1.2"));

    private final List<Verdict> verdicts = new ArrayList<>();

    private TransportVerdicts() {}

    static List<Verdict> all() {
        TransportVerdicts table = new TransportVerdicts();
        for (String transport : List.of("udp", "udpu")) {
            table.links(transport);
            table.crypto(transport);
            table.nodeIds(transport);
            table.order(transport);
        }
        table.multicast();
        return table.verdicts;
    }

    private void rejected(String transport, String problem, String nodes, String... lines) {
        String[] all = Stream.concat(Stream.of("transport: " + transport), Stream.of(lines))
                .toArray(String[]::new);
        verdicts.add(new Verdict(
                transport + " " + String.join(" ", lines) + " " + nodes.hashCode(), totem(all) + nodes, problem, 8));
    }

    private static String link(String... lines) {
        return "interface {\n" + String.join("\n", lines) + "\n}";
    }

    private void links(String transport) {
        rejected(transport, TOO_MANY, TWO_LINKS, CLUSTER);
        rejected(
                transport,
                TOO_MANY.replace('2', '3'),
                TWO_LINKS
                        .replace("ring1_addr: 127.0.1.1", "ring1_addr: 127.0.1.1\nring4_addr: 127.0.2.1")
                        .replace("ring1_addr: 127.0.1.2", "ring1_addr: 127.0.1.2\nring4_addr: 127.0.2.2"),
                CLUSTER);
        rejected(
                transport,
                PARSE_ERROR + "for a multi-link configuration, all nodes must have a 'name' attribute",
                TWO_LINKS.replace("name: other", ""),
                CLUSTER);
        rejected(
                transport,
                PARSE_ERROR + "Can only set link priority on knet transport type for interface 0",
                NODES,
                CLUSTER,
                link("knet_link_priority: 2"));
    }

    private void crypto(String transport) {
        rejected(transport, NO_CRYPTO, NODES, CLUSTER, ENCRYPTED);
        rejected(transport, NO_CRYPTO, NODES, CLUSTER, ENCRYPTED.replace("aes256", "none"));
        rejected(transport, NO_CRYPTO, NODES, CLUSTER, "secauth: on\nkey: " + "k".repeat(127));
    }

    private void nodeIds(String transport) {
        rejected(
                transport, "Nodeid 1 appears twice in corosync.conf", NODES.replace("nodeid: 2", "nodeid: 1"), CLUSTER);
        rejected(
                transport,
                "Nodeid 2130706433 appears twice in corosync.conf",
                NODES.replace("nodeid: 1\n", "\n").replace("nodeid: 2", "nodeid: 2130706433"),
                CLUSTER);
        String six = NODES.replace("127.0.0.", "::");
        rejected(
                transport,
                "An IPV6 network requires that a node ID be specified",
                six.replace("nodeid: 1\n", "\n"),
                CLUSTER,
                "ip_version: ipv6");
        rejected(
                transport,
                "An IPV6 network requires that a node ID be specified for address '::2'.",
                six.replace("nodeid: 2\n", "\n"),
                CLUSTER,
                "ip_version: ipv6");
    }

    private void order(String transport) {
        rejected(transport, TOO_MANY, TWO_LINKS, CLUSTER, ENCRYPTED);
        rejected(
                transport,
                PARSE_ERROR + "The Knet link mode \"turbo\" specified is invalid.  It must be active, passive or rr.",
                TWO_LINKS,
                CLUSTER,
                "link_mode: turbo",
                ENCRYPTED);
        rejected(
                transport,
                PARSE_ERROR + "The token timeout parameter (5 ms) may not be less than (30 ms).",
                TWO_LINKS,
                CLUSTER,
                "token: 5");
        rejected(
                transport,
                PARSE_ERROR + "Nodes for link 0 have different IP families (compared ::2 with 127.0.0.1)",
                NODES.replace("127.0.0.2", "::2"),
                CLUSTER,
                "ip_version: ipv6-4",
                ENCRYPTED);
    }

    private void multicast() {
        String noAddress = PARSE_ERROR + "No multicast address specified for interface 0";
        rejected("udp", noAddress, NODES);
        rejected("udp", noAddress, TWO_LINKS, ENCRYPTED);
        rejected("udp", noAddress, NODES, link("knet_link_priority: 2"));
        rejected("udp", "failed to parse bindnet address '::1'", NODES.replace("127.0.0.", "::"), CLUSTER);
        rejected("udp", "failed to parse mcast address 'foo'", NODES, link("mcastaddr: foo"));
        rejected(
                "udp",
                PARSE_ERROR + "mcastaddr is not a correct multicast address for interface 0",
                NODES,
                link("mcastaddr: 10.0.0.255"));
        rejected(
                "udp",
                PARSE_ERROR + "Multicast address family does not match bind address family for interface 0",
                NODES,
                "ip_version: ipv4-6",
                link("mcastaddr: ff15::1"));
        rejected("udp", TOO_MANY, TWO_LINKS, CLUSTER, link("ttl: 3"));
        rejected(
                "udpu",
                PARSE_ERROR + "Can only set ttl on multicast transport types for interface 0",
                NODES,
                link("ttl: 3", "knet_link_priority: 2"));
        rejected(
                "udpu",
                PARSE_ERROR + "Not all nodes have the same number of links",
                NODES,
                link("linknumber: 1", "mcastport: 5000"));
        rejected("udp", NO_CRYPTO, NODES, CLUSTER, ENCRYPTED, link("linknumber: 1", "mcastport: 5000"));
    }
}
