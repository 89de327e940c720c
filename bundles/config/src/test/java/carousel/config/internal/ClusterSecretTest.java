package carousel.config.internal;

import static carousel.config.internal.Verdicts.HOST;
import static carousel.config.internal.Verdicts.NODES;
import static carousel.config.internal.Verdicts.totem;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cmap.CmapValue;
import carousel.api.config.ClusterConfiguration;
import carousel.api.config.ConfigurationException;
import carousel.api.config.ReloadPlan;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The cluster key that TLS links and satellites take from the configuration. */
class ClusterSecretTest {
    private static final String TEXT = "k".repeat(200);
    private static final String TLS = "interface {\nknet_transport: tls\n}";

    @TempDir
    Path directory;

    private ReaderFixture fixture;
    private CorosyncConfigurationReader reader;

    @BeforeEach
    void setUp() {
        fixture = new ReaderFixture(directory);
        reader = fixture.reader();
        reader.offerTransport("tls");
    }

    private void write(String... totemLines) throws IOException {
        Files.writeString(fixture.file(), (totem(totemLines) + NODES).replace(HOST, "here"));
    }

    private ClusterConfiguration read(String... totemLines) throws Exception {
        write(totemLines);
        return reader.read(fixture.file(), null);
    }

    @ParameterizedTest
    @ValueSource(strings = {"secauth: on", "secauth: off"})
    void prefersKeyfileThenKeyThenAuthkey(String secauth) throws Exception {
        Files.write(fixture.authkey(), ReaderFixture.key(128));
        Path file = Files.write(directory.resolve("other"), ReaderFixture.key(256));
        assertArrayEquals(ReaderFixture.key(128), read(secauth).key().bytes());
        assertArrayEquals(
                (TEXT + '\0').getBytes(StandardCharsets.US_ASCII),
                read(secauth, "key: " + TEXT).key().bytes());
        assertArrayEquals(
                ReaderFixture.key(256),
                read(secauth, "key: " + TEXT, "keyfile: " + file).key().bytes());
    }

    @Test
    void keepsTheKeyOutOfTheMapAndOfStrings() throws Exception {
        ClusterConfiguration configuration = read("key: " + TEXT);
        assertFalse(configuration.map().containsKey("totem.key"));
        assertFalse(configuration.toString().contains("kkkk"));
    }

    @Test
    void reportsAMissingKeyOnlyToItsUser() throws Exception {
        ClusterConfiguration configuration = read("keyfile: /nope/key");
        IOException failure = assertThrows(IOException.class, configuration.key()::bytes);
        assertEquals(
                "Could not open /nope/key: No such file or directory. Give all nodes the same key in totem.keyfile or"
                        + " totem.key; corosync-keygen creates one.",
                failure.getMessage());
    }

    @Test
    void doesNotFallBackToAuthkeyWhenTotemKeyIsTooShort() throws Exception {
        Files.write(fixture.authkey(), ReaderFixture.key(128));
        assertTrue(read("key: short").key().problem().startsWith("key is too short."));
    }

    @Test
    void changesTheKeyOfTlsLinksInPhases() throws Exception {
        ClusterConfiguration running = read("key: " + TEXT, TLS);
        assertTrue(reader.reread(running, null).isEmpty());
        write("key: x" + TEXT, TLS);
        ReloadPlan change = reader.reread(running, null);
        assertTrue(change.cryptoChanged());
        assertTrue(change.keys().isEmpty());
    }

    /** Such a ring may contain daemons, which expect no crypto phases without crypto. */
    @Test
    void changesTheKeyWithoutPhasesIfNoLinkUsesIt() throws Exception {
        Files.write(fixture.authkey(), ReaderFixture.key(128));
        ClusterConfiguration running = read();
        Files.write(fixture.authkey(), ReaderFixture.key(129));
        ReloadPlan change = reader.reread(running, null);
        assertTrue(change.keyChanged());
        assertFalse(change.cryptoChanged());
        assertFalse(change.isEmpty());
    }

    @Test
    void rejectsAReloadThatLeavesTlsLinksWithoutAKey() throws Exception {
        Files.write(fixture.authkey(), ReaderFixture.key(128));
        ClusterConfiguration running = read(TLS);
        Files.delete(fixture.authkey());
        ConfigurationException rejection =
                assertThrows(ConfigurationException.class, () -> reader.reread(running, null));
        assertTrue(fixture.messages(rejection).get(0).contains("Links over tls need the cluster key: Could not open"));
    }

    @Test
    void keepsTheKeyWhenAMapEntryChanges() throws Exception {
        ClusterConfiguration running = read("key: " + TEXT, TLS);
        ReloadPlan change = reader.change(running, null, "totem.token", CmapValue.unsigned32(5000));
        assertEquals(running.key(), change.next().key());
    }
}
