package carousel.config.internal.grammar;

import static carousel.config.internal.Verdicts.HOST;
import static carousel.config.internal.Verdicts.NODES;
import static carousel.config.internal.Verdicts.node;
import static carousel.config.internal.Verdicts.nodelist;
import static carousel.config.internal.Verdicts.totem;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.config.internal.ReaderFixture;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Mistyped and misplaced keys are named, and nothing else. */
class SpellingCheckTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({
        "totem, tokken, token",
        "totem, Token, token",
        "totem, crypto-hash, crypto_hash",
        "totem, cipher, crypto_cipher",
        "totem.interface, knet_tranport, knet_transport",
        "totem.interface, interval, knet_ping_interval",
        "nodelist.node, ring0_adr, ring0_addr",
        "nodelist.node, node_id, nodeid",
        "nodelist.node, votes, quorum_votes",
        "quorum, expected_vote, expected_votes",
        "logging, to_sylsog, to_syslog",
        "quorum.device.net, hots, host"
    })
    void suggestsCorrectionForMistypedKey(String section, String key, String meant) {
        assertEquals(
                section + "." + key + " is unknown to Corosync; did you mean " + meant + "?",
                SpellingCheck.ofKey(section, key));
    }

    @Test
    void suggestsSectionForMisplacedKey() {
        assertEquals("token belongs in the section totem", SpellingCheck.ofKey("", "token"));
        assertEquals("token belongs in the section totem", SpellingCheck.ofKey("", "totem.token"));
        assertEquals(
                "totem.two_node is unknown to Corosync; two_node belongs in the section quorum",
                SpellingCheck.ofKey("totem", "two_node"));
        assertEquals(
                "nodelist.ring1_addr is unknown to Corosync; ring1_addr belongs in the section nodelist.node",
                SpellingCheck.ofKey("nodelist", "ring1_addr"));
        assertEquals("totem.foo is unknown to Corosync and has no effect", SpellingCheck.ofKey("totem", "foo"));
    }

    @Test
    void acceptsKeysOfOtherTools() {
        for (String tag : List.of("zone", "rack", "note", "site", "standby", "weight")) {
            assertNull(SpellingCheck.ofKey("nodelist.node", tag));
        }
        assertNull(SpellingCheck.ofKey("quorum.device.heuristics", "exec_ping"));
        assertNull(SpellingCheck.ofKey("pacemaker", "token"));
        assertNull(SpellingCheck.ofKey("", "my_tool"));
        assertNull(SpellingCheck.ofValue("quorum.device.heuristics", "/bin/test \"#\" # x"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"service", "aisexec", "amf", "event", "sam", "satellites", "maglev"})
    void sectionsOfOldCorosyncAndOfCarouselAreKnown(String name) {
        assertNull(SpellingCheck.ofSection("", name));
    }

    @Test
    void namesUnknownSections() {
        assertEquals(
                "the section notify is unknown and has no effect; its settings belong in etc/carousel.notify.cfg",
                SpellingCheck.ofSection("", "notify"));
        assertEquals(
                "the section db is unknown and has no effect; if another program reads it, list it in"
                        + " totem.extra_sections",
                SpellingCheck.ofSection("", "db"));
        assertEquals(
                "the section sam.shop is unknown to Carousel and has no effect",
                SpellingCheck.ofSection("sam", "sam.shop"));
        assertNull(SpellingCheck.ofSection("maglev", "maglev.vip"));
        assertNull(SpellingCheck.ofSection("satellites", "satellites.node"));
        assertNull(SpellingCheck.ofSection("sam.application", "sam.application.environment"));
    }

    @Test
    void doesNotBlameCorosyncForNamesOfCarousel() {
        assertEquals(
                "sam.application.singelton is unknown to Carousel; did you mean singleton?",
                SpellingCheck.ofKey("sam.application", "singelton"));
        assertEquals(
                "the section maglve is unknown to Carousel; did you mean maglev?",
                SpellingCheck.ofSection("", "maglve"));
        assertEquals(
                "the section sam.environment is unknown to Carousel; it belongs in sam.application",
                SpellingCheck.ofSection("sam", "sam.environment"));
        assertEquals(
                "totem.token_parkng is unknown; did you mean token_parking?",
                SpellingCheck.ofKey("totem", "token_parkng"));
    }

    @Test
    void checksTheKeysOfASatelliteWhateverItsName() {
        assertNull(SpellingCheck.ofKey("satellites.edge", "address"));
        assertEquals(
                "satellites.edge.parent is unknown to Carousel; did you mean parents?",
                SpellingCheck.ofKey("satellites.edge", "parent"));
    }

    @Test
    void explainsTheRemovedGrantOfWrites() {
        assertEquals(
                "satellites.edge.cmap_write is unknown to Carousel since release 0.9.0, because a satellite writes only"
                        + " the keys below satellite.NODEID. Remove it, and list the prefixes that the satellite reads"
                        + " in cmap_read",
                SpellingCheck.ofKey("satellites.edge", "cmap_write"));
    }

    @Test
    void knowsTheKeysThatPcsCrmshAndProxmoxWrite() throws Exception {
        String file = totem(
                        "cluster_name: demo",
                        "cluster_uuid: 0123456789abcdef0123456789abcdef",
                        "config_version: 3",
                        "ip_version: ipv4-6",
                        "link_mode: passive",
                        "clear_node_high_bit: yes",
                        "block_unlisted_ips: yes",
                        "interface {",
                        "linknumber: 0",
                        "knet_link_priority: 5",
                        "}")
                + NODES
                + "logging {\nfunction_name: on\ntimestamp: on\nlogger_subsys {\nsubsys: QUORUM\ndebug: off\n}\n}\n";
        assertEquals(List.of(), new ReaderFixture(directory).read(file).warnings());
    }

    @Test
    void doesNotQuoteSecretsThatLookLikeComments() throws Exception {
        String secret = "hush #" + "k".repeat(128);
        String file =
                totem("key: " + secret) + NODES + "sam {\napplication {\nenvironment {\nA: " + secret + "\n}\n}\n}\n";
        assertEquals(List.of(), new ReaderFixture(directory).read(file).warnings());
    }

    @Test
    void reportsMistypedAndMisplacedSections() {
        assertEquals(
                "the section notelist is unknown to Corosync; did you mean nodelist?",
                SpellingCheck.ofSection("", "notelist"));
        assertEquals(
                "the section totem.interfaces is unknown to Corosync; did you mean interface?",
                SpellingCheck.ofSection("totem", "totem.interfaces"));
        assertEquals("the section node is misplaced; it belongs in nodelist", SpellingCheck.ofSection("", "node"));
        assertEquals(
                "the section quorum is misplaced; it belongs in the top level of the file",
                SpellingCheck.ofSection("totem", "totem.quorum"));
        assertNull(SpellingCheck.ofSection("foo", "foo.node"));
    }

    @Test
    void everyKeyWithATypeIsKnown() {
        KeyRules.names().forEach((section, keys) -> {
            for (String key : keys) {
                assertTrue(KnownKeys.isKey(section, key), section + "." + key);
            }
        });
    }

    @Test
    void warnsAboutQuotesAndTrailingComments() {
        assertEquals(
                "a comment must be on its own line; here it is part of the value \"node1 # first\"",
                SpellingCheck.ofValue("nodelist.node", "node1 # first"));
        assertEquals(
                "do not quote values; here the quotes are part of the value \"node1\"",
                SpellingCheck.ofValue("nodelist.node", "\"node1\""));
        assertNotNull(SpellingCheck.ofValue("totem", "''"));
        for (String value : List.of("", "\"", "a\"b\"", "#1", "\"a\" \"b\"")) {
            assertNull(SpellingCheck.ofValue("totem", value), value);
        }
    }

    @Test
    void warningsNameTheLine() throws Exception {
        ReaderFixture fixture = new ReaderFixture(directory);
        assertEquals(
                List.of(fixture.file() + ":3: totem.tokken is unknown to Corosync; did you mean token?"),
                fixture.read(totem("tokken: 1000", "extra_sections: db, pacemaker") + NODES
                                + "pacemaker {\ntokken: 1\n}\n")
                        .warnings());
        assertEquals(
                List.of(
                        "parse error in config: No interfaces defined",
                        "corosync.conf:4: the section notelist is unknown to Corosync; did you mean nodelist?",
                        "the file needs at least one node with an address: nodelist { node { ring0_addr: ... } }"),
                fixture.problems(totem()
                        + nodelist(node(HOST, 1, "ring0_addr: 127.0.0.1")).replace("nodelist", "notelist")));
    }
}
