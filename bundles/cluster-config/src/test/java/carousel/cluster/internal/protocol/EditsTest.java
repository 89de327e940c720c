package carousel.cluster.internal.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.cluster.internal.Failures;
import carousel.cluster.internal.store.Bytes;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.ClusterMember;
import carousel.cluster.internal.store.ConfigText;
import carousel.cluster.internal.store.Revision;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EditsTest {
    private static final String FILE = """
            # Zürich { rack: 4 }
            totem {
            \tconfig_version : 7
            \tinterface {
            \t\tlinknumber: 1
            \t}
            }
            nodelist {
            \tnode {
            \t\t# The first node.
            \t\tname: a
            \t\tnodeid: 1
            \t\tring0_addr: fd00::1
            \t}
            \tnode {
            \t\tname: b
            \t\tnodeid: 2
            \t\tring0_addr: fd00::2
            \t}
            \t# More to come.
            }
            quorum {
            \texpected_votes: 2
            \ttwo_node: 1
            }""";

    private static Revision revision(byte[] file) throws IOException {
        return Revision.first(
                ConfigText.parse(new Bytes(file)), Bytes.EMPTY, new ClusterMember(1, "a", ClusterMember.Role.VOTER), 1);
    }

    private static Revision revision(String file) throws IOException {
        return revision(file.getBytes(UTF_8));
    }

    private static Revision join(Revision base, String name, String... addresses) throws ClusterException {
        return Edits.join(base, name, List.of(addresses), "new", Set.of(1, 2));
    }

    @ParameterizedTest
    @CsvSource({"UTF-8,false", "UTF-8,true", "ISO-8859-1,true"})
    void editsKeepAllOtherBytes(Charset charset, boolean isCrLf) throws Exception {
        UnaryOperator<String> endings = text -> isCrLf ? text.replace("\n", "\r\n") : text;
        Revision base = revision(endings.apply(FILE).getBytes(charset));
        Revision joined = join(base, "c", "fd00::3");
        String expected = FILE.replace(
                        "\t# More",
                        "\n\tnode {\n\t\tname: c\n\t\tnodeid: 3\n\t\tring0_addr: "
                                + "fd00::3\n\t\tquorum_votes: 0\n\t}\n\t# More")
                .replace(" : 7", ": 8");
        assertEquals(
                endings.apply(expected),
                new String(joined.text().withVersion(8).bytes().array(), charset));
        assertEquals(base.text(), Edits.remove(joined, List.of("C"), 1).text());
    }

    @Test
    void thirdVoteRemovesTwoNodeAndRaisesExpectedVotes() throws Exception {
        ConfigText text = Edits.promote(join(revision(FILE), "c", "fd00::3"), 3).text();
        assertFalse(ConfiguredVotes.isTwoNode(text));
        assertEquals(Optional.of("3"), text.value("quorum", "expected_votes"));
        assertEquals(3, ConfiguredVotes.votingNodes(text));
    }

    @Test
    void removingLinkRemovesItsInterfaceSection() throws Exception {
        Revision added = Edits.addLink(revision(FILE), List.of("2=y", "a=x"));
        assertEquals(Map.of(0, "fd00::2", 1, "y"), added.node(2).addresses());
        assertEquals(revision(FILE.replace("\tinterface {\n\t\tlinknumber: 1\n\t}\n", "")), Edits.removeLink(added, 1));
    }

    @Test
    void addedLinkGetsItsTransportInAnExistingOrNewSection() throws Exception {
        Revision second = Edits.addLink(revision(FILE), List.of("2=y", "a=x"), " tcp ");
        Revision third = Edits.addLink(second, List.of("2=w", "a=v"), "quick");
        assertEquals(
                List.of("totem.interface[1].knet_transport: tcp", "totem.interface[2].knet_transport: quick"),
                third.text().settings().stream()
                        .filter(setting -> setting.contains("knet_transport"))
                        .toList());
        assertEquals(second, Edits.removeLink(third, 2));
        Failures.expect("not the name of a transport", () -> Edits.addLink(second, List.of("2=w", "a=v"), "tcp\n}"));
    }

    @Test
    void respectsSatellites() throws Exception {
        Revision base = revision(FILE + "\nsatellites {\nrack {\nnodeid: 3\ncount: 10\n}\n}\n");
        assertEquals(List.of(1, 2, 13), join(base, "c", "z").nodeIds());
    }

    @Test
    void countsTheQuorumDeviceOnlyWhileItVotes() throws Exception {
        ConfigText text = revision(FILE.replace(
                        "expected_votes: 2\n\ttwo_node: 1", "provider: corosync_votequorum\ndevice {\nmodel: net\n}"))
                .text();
        assertEquals(
                new ConfiguredVotes(3, 2, 3, 1), ConfiguredVotes.of(text, new NodeRuntime.Ring(Set.of(1, 2), true)));
        assertEquals(
                new ConfiguredVotes(3, 2, 2, 0), ConfiguredVotes.of(text, new NodeRuntime.Ring(Set.of(1, 2), false)));
        assertEquals(Optional.empty(), ConfiguredVotes.advice(text));
    }

    @Test
    void advisesAWitnessOnlyIfSomethingNeedsQuorum() throws Exception {
        String pair = FILE.replace("\ttwo_node: 1\n", "")
                + "\nmaglev {\nfloating {\na {\nquorum: No\naddr: 192.0.2.9\n}\n}\n}\n";
        assertTrue(advice(pair).contains("either node can serve them alone"), advice(pair));
        for (String other :
                List.of("maglev {\nfloating.b.addr: 192.0.2.8\n}\n", "sam {\napplication {\nsingleton: yes\n}\n}\n")) {
            assertTrue(advice(pair + other).contains("add a witness"), other);
        }
    }

    private static String advice(String file) throws Exception {
        return ConfiguredVotes.advice(revision(file).text()).orElseThrow();
    }

    @Test
    void rejectsBadOperands() throws Exception {
        Revision base = revision(FILE);
        Failures.expect("not a valid name", () -> join(base, "c\n}", "z"));
        Failures.expect("not an IP address", () -> join(base, "c", "z\nname: d"));
        Failures.expect("one address for each link", () -> join(base, "c", "y", "z"));
        Failures.expect("The nodes are a, b", () -> Edits.remove(base, List.of("9"), 1));
        Failures.expect("cannot remove itself", () -> Edits.remove(base, List.of("a"), 1));
        Failures.expect("NODE=ADDRESS for b", () -> Edits.addLink(base, List.of("a=x")));
        Failures.expect("belongs to node a", () -> Edits.addLink(base, List.of("a=x", "b=x")));
        Failures.expect("only link", () -> Edits.removeLink(base, 0));
        Failures.expect("no link 4", () -> Edits.removeLink(base, 4));
        Failures.expect(
                "node ids [1, 2, 3]",
                () -> Edits.apply(base, join(base, "c", "z").text(), ""));
        Failures.expect("totem.keyfile", () -> Edits.apply(base, base.text().with("totem", "keyfile", "/other"), ""));
        Failures.expect(
                "complete corosync.conf", () -> Edits.apply(base, revision("").text(), ""));
        Failures.expect("differ", () -> Edits.adopt(base, "b", Edits.filesDigest(base.text(), Bytes.of("other")), "b"));
    }

    @Test
    void namesTheCauseForUnreadableFiles() {
        Map.of(
                        "byte order mark",
                        ("\ufeff" + FILE).getBytes(UTF_8),
                        "save the file as UTF-8",
                        FILE.getBytes(StandardCharsets.UTF_16),
                        "CARRIAGE RETURN",
                        "totem {\r}\r".getBytes(UTF_8),
                        "no closing brace",
                        "totem {\n".getBytes(UTF_8),
                        "line 2",
                        "\n}".getBytes(UTF_8),
                        "more than",
                        new byte[ConfigText.MAX_BYTES + 1])
                .forEach((cause, file) -> assertTrue(
                        assertThrows(IOException.class, () -> revision(file))
                                .toString()
                                .contains(cause),
                        cause));
    }
}
