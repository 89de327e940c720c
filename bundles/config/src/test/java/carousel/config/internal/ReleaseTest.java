package carousel.config.internal;

import static carousel.config.internal.Verdicts.NODES;
import static carousel.config.internal.Verdicts.totem;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import carousel.config.internal.Verdicts.Verdict;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests {@code totem.corosync_release}, which selects the rules to apply where releases differ. */
class ReleaseTest {
    @TempDir
    Path directory;

    private ReaderFixture fixture;

    @BeforeEach
    void setUp() {
        fixture = new ReaderFixture(directory);
    }

    static List<Verdict> later() {
        return ReleaseVerdicts.all();
    }

    private static String of(String release, Verdict verdict) {
        return verdict.text().replace(ReleaseVerdicts.RELEASE, "corosync_release: " + release);
    }

    @ParameterizedTest
    @MethodSource("later")
    void newRuleRejectsFileThatSelectsItsRelease(Verdict verdict) {
        String expected = verdict.expected().replace(Verdicts.FILE, "corosync.conf");
        assertEquals(expected, fixture.problems(of("3.1.10", verdict)).get(0));
        assertEquals(expected, fixture.problems(of("3.2", verdict)).get(0));
    }

    @ParameterizedTest
    @MethodSource("later")
    void newRuleDoesNotApplyToOlderRelease(Verdict verdict) throws Exception {
        assertEquals(List.of(), fixture.read(of("3.1.9", verdict)).warnings());
    }

    @ParameterizedTest
    @MethodSource("later")
    void newRuleWarnsIfNoReleaseIsSelected(Verdict verdict) throws Exception {
        List<String> warnings = fixture.read(verdict.text()).warnings();
        String[] place = verdict.expected()
                .replace("parser error: " + Verdicts.FILE, fixture.file().toString())
                .split(": ", 2);
        String warning = place[0] + ": Corosync rejects this file since release 3.1.10: " + place[1];
        assertEquals(warning, warnings.get(0).replaceFirst("; using [0-9]+$", ""));
        assertEquals(1, warnings.size());
    }

    @Test
    void problemsStayInTheOrderOfTheirLines() {
        String file = "uidgid {\nfoo: 1\nsub {\n}\nbar: 1\n}\n" + totem("corosync_release: 3.1.10", ":") + NODES;
        assertEquals(
                List.of(
                        "parser error: corosync.conf:2: uidgid: Only uid and gid are allowed items",
                        "parser error: corosync.conf:3: Subsections are not allowed within uidgid section",
                        "parser error: corosync.conf:5: uidgid: Only uid and gid are allowed items",
                        "parser error: corosync.conf:10: Key name can't be empty"),
                fixture.problems(file));
    }

    /**
     * Corosync 3.1.10 exits with status 8 for a ping timeout of 199 ms or a token of 399 ms. It accepts 200 and 400.
     */
    @ParameterizedTest
    @CsvSource({"token: 399, '199 ms, token / knet_pong_count'", "'interface {;knet_ping_timeout: 199;}', 199 ms"})
    void reportsPingTimeoutBelowLibknetResolution(String lines, String timeout) throws Exception {
        String line = lines.replace(';', '\n');
        String text = "The ping timeout of link 0 (" + timeout + ") may not be less than (200 ms).";
        assertEquals(
                List.of("Corosync rejects this file since release 3.1.8: " + text),
                fixture.read(totem(line) + NODES).warnings());
        assertEquals(
                List.of("parse error in config: " + text),
                fixture.problems(totem(line, "corosync_release: 3.1.8") + NODES));
        assertEquals(
                List.of(),
                fixture.read(totem(line, "corosync_release: 3.1.7") + NODES).warnings());
        String enough = line.replace("399", "400").replace("199", "200");
        assertEquals(List.of(), fixture.read(totem(enough) + NODES).warnings());
    }

    @Test
    void releaseAfterNewestRequiresEncryption() throws Exception {
        Files.write(fixture.authkey(), ReaderFixture.key(128));
        assertNull(fixture.read(totem() + NODES).knet().crypto());
        assertNull(
                fixture.read(totem("corosync_release: 3.1.10") + NODES).knet().crypto());
        var crypto =
                fixture.read(totem("corosync_release: 3.1.11") + NODES).knet().crypto();
        assertNotNull(crypto);
        assertEquals("nss aes256/sha256", crypto.model() + " " + crypto.cipher() + "/" + crypto.hash());
        assertEquals(
                List.of(
                        "corosync is compiled to require enabled encryption",
                        "Corosync releases after 3.1.10 require encryption. If \"corosync -v\" lists the feature \"unencrypted\", set totem.corosync_release: 3.1.10"),
                fixture.problems(
                        totem("corosync_release: 3.2.0", "crypto_cipher: none", "crypto_hash: sha256") + NODES));
    }

    @ParameterizedTest
    @CsvSource({"next", "3.1.x", "''", "3.", "99999999999"})
    void rejectsMalformedRelease(String release) {
        assertEquals(
                List.of(
                        "parser error: corosync.conf:3: Invalid corosync_release. Should be a version as printed by \"corosync -v\", for example 3.1.10"),
                fixture.problems(totem("corosync_release: " + release) + NODES));
    }
}
