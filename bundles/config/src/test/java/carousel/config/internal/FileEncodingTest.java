package carousel.config.internal;

import static carousel.config.internal.Verdicts.NODES;
import static carousel.config.internal.Verdicts.node;
import static carousel.config.internal.Verdicts.nodelist;
import static carousel.config.internal.Verdicts.totem;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.ConfigurationException;
import carousel.api.config.NodeConfiguration;
import carousel.api.crypto.CryptoSettings;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the encodings, line endings and invisible characters that editors and tools produce. */
class FileEncodingTest {
    private static final String GOOD = (totem("token: 4000") + NODES).replace(Verdicts.HOST, "here");

    @TempDir
    Path directory;

    private ReaderFixture fixture;

    @BeforeEach
    void setUp() {
        fixture = new ReaderFixture(directory);
    }

    @Test
    void secondNodelistOverwritesFirst() throws Exception {
        ClusterConfiguration read = fixture.read(totem()
                + nodelist(node("a", 1, "ring0_addr: 127.0.0.1", "tag: x"), node("here", 2, "ring0_addr: 127.0.0.2"))
                + nodelist(node("c", 3, "ring0_addr: 127.0.0.3")));
        assertEquals(
                List.of("c", "here"),
                read.nodes().stream().map(NodeConfiguration::name).toList());
        assertEquals("x", read.keys().get("nodelist.node.0.tag"), "what the second node does not set stays");
    }

    @Test
    void noBreakSpacesAreBlanks() throws Exception {
        String spaced =
                GOOD.replace("token: ", "\u00a0\u00a0token\u00a0:\u00a0").replace("4000", "4000\u00a0");
        assertEquals(4000, fixture.read(spaced.getBytes(ISO_8859_1)).totem().tokenMillis());
        assertEquals(4000, fixture.read(spaced.getBytes(UTF_8)).totem().tokenMillis());
    }

    @Test
    void keepsCharactersThatEndInByteA0() throws Exception {
        String named = GOOD.replace("token: 4000", "cluster_name: Canadà");
        assertEquals("Canadà", fixture.read(named.getBytes(UTF_8)).clusterName());
    }

    @Test
    void acceptsBytesThatAreNotUtf8AndWarnsOutsideComments() throws Exception {
        String text = "# B\u00fcro\n" + GOOD.replace("token: 4000", "cluster_name: M\u00fcnchen");
        ClusterConfiguration read = fixture.read(text.getBytes(ISO_8859_1));
        assertEquals("M\ufffdnchen", read.clusterName());
        assertEquals(
                List.of(fixture.file() + ":4: the line is not UTF-8 text; save the file as UTF-8"), read.warnings());
        // An indentation by an old editor before a name in UTF-8.
        byte[] mixed = GOOD.replace("token: 4000", "\u00a0cluster_name: M\u00c3\u00bcnchen")
                .getBytes(ISO_8859_1);
        assertEquals("München", fixture.read(mixed).clusterName());
    }

    @Test
    void readsInlineKeyAsBytes() throws Exception {
        byte[] key = new byte[200];
        for (int i = 0; i < key.length; i++) {
            key[i] = (byte) ('\u00a1' + i % 90);
        }
        String line = "crypto_hash: sha256\n key: " + new String(key, ISO_8859_1);
        ClusterConfiguration read =
                fixture.read(GOOD.replace("token: 4000", line).getBytes(ISO_8859_1));
        CryptoSettings crypto = Objects.requireNonNull(read.knet().crypto());
        assertArrayEquals(Arrays.copyOf(key, 201), crypto.key());
    }

    @ParameterizedTest
    @CsvSource({
        "UTF-8, true, a byte order mark; save the file as UTF-8 without one",
        "UTF-16LE, true, 'a zero byte; retype the line, or save the file as UTF-8'",
        "UTF-16BE, true, 'a zero byte; retype the line, or save the file as UTF-8'",
        "UTF-16LE, false, 'a zero byte; retype the line, or save the file as UTF-8'",
        "UTF-16BE, false, 'a zero byte; retype the line, or save the file as UTF-8'"
    })
    void rejectsOtherUnicodeEncodingsWithAdvice(String charset, boolean isMarked, String advice) {
        List<String> problems = problems(((isMarked ? "\ufeff" : "") + GOOD).getBytes(Charset.forName(charset)));
        assertTrue(problems.contains("corosync.conf:1: the line contains " + advice), problems::toString);
    }

    @Test
    void reportsZeroByte() {
        byte[] damaged = GOOD.replace("token", "to\0ken").getBytes(UTF_8);
        assertEquals(
                List.of(
                        "parser error: corosync.conf:3: Line too long",
                        "corosync.conf:3: the line contains a zero byte; retype the line, or save the file as UTF-8"),
                problems(damaged));
    }

    private List<String> problems(byte[] content) {
        return fixture.messages(assertThrows(ConfigurationException.class, () -> fixture.read(content)));
    }

    @Test
    void rejectsCarriageReturnLineEndingsWithAdvice() {
        String remedy =
                "corosync.conf:1: the line contains the character CARRIAGE RETURN (CR) (U+000D); retype the line";
        assertEquals(
                List.of("parser error: corosync.conf:1: Extra characters after opening bracket '{'", remedy),
                problems(GOOD.replace('\n', '\r').getBytes(UTF_8)));
        // To Corosync this is a single comment.
        List<String> problems =
                problems(("# Two nodes\n" + GOOD).replace('\n', '\r').getBytes(UTF_8));
        assertEquals("parse error in config: No interfaces defined", problems.get(0));
        assertTrue(problems.contains(remedy), problems::toString);
    }

    @Test
    void reportsEmptyFile() {
        assertEquals(
                List.of(
                        "parse error in config: No interfaces defined",
                        "parse error in config: This totem parser can only parse version 2 configurations.",
                        "corosync.conf: the file is empty",
                        "the file needs at least one node with an address: nodelist { node { ring0_addr: ... } }"),
                problems(new byte[0]));
    }

    @Test
    void reportsInvisibleCharacters() throws Exception {
        assertEquals(
                "corosync.conf:3: the line contains the character ZERO WIDTH SPACE (U+200B); retype the line",
                fixture.problems(GOOD.replace("4000", "4000\u200b")).get(1));
        assertEquals(
                "corosync.conf:3: the line contains the character FULLWIDTH COLON (U+FF1A); retype the line",
                fixture.problems(GOOD.replace("token:", "token\uff1a")).get(1));
        ClusterConfiguration read = fixture.read(GOOD.replace("token: 4000", "cluster_name: a\rtoken: 4000\n# \u200b"));
        assertEquals(
                List.of(fixture.file()
                        + ":3: the line contains the character CARRIAGE RETURN (CR) (U+000D); retype the line"),
                read.warnings());
    }

    @Test
    void checksEncodingOfUidGidFiles() throws Exception {
        Path file = Files.createDirectory(directory.resolve("uidgid.d")).resolve("hacluster");
        Files.writeString(file, "\ufeffuidgid {\n\u00a0uid: root\n}\n");
        assertEquals(
                List.of(
                        "parser error: uidgid.d/hacluster:1: uidgid: Can't add subsection different than uidgid",
                        "uidgid.d/hacluster:1: the line contains a byte order mark; save the file as UTF-8 without one"),
                problems(GOOD.getBytes(UTF_8)));
        Files.write(file, "uidgid {\r\n\u00a0uid: root\r\n}".getBytes(ISO_8859_1));
        assertTrue(fixture.read(GOOD).access().userIds().contains(0L));
    }

    @Test
    void reportsHostNameMissingFromNodelist() throws Exception {
        String file = Files.writeString(fixture.file(), GOOD.replace("here", "elsewhere"))
                .toString();
        ConfigurationException checked = assertThrows(
                ConfigurationException.class, () -> fixture.reader().check(Path.of(file), null));
        assertEquals(
                List.of(
                        "parse error in config: No valid name found for local host",
                        "this machine's host name is here; --node NAME checks the file for another node"),
                fixture.messages(checked));
        ConfigurationException named = assertThrows(
                ConfigurationException.class, () -> fixture.reader().check(Path.of(file), "vm2"));
        assertEquals(
                "the nodelist has no node named vm2", fixture.messages(named).get(1));
    }
}
