package carousel.knet.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.crypto.CryptoSettings;
import carousel.api.knet.CompressionSettings;
import carousel.api.knet.DropReason;
import carousel.api.knet.KnetSettings;
import carousel.itest.doubles.VirtualClock;
import carousel.itest.doubles.VirtualNetwork;
import carousel.knet.internal.wire.Ping;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What the log reports about wrong keys and missing providers, and when it stays quiet. */
class ReportsTest {
    private static final CryptoSettings KEY = TestCrypto.settings("nss", 1);
    private static final CryptoSettings OTHER_KEY = TestCrypto.settings("nss", 2);

    private final VirtualClock clock = new VirtualClock();
    private final VirtualNetwork network = new VirtualNetwork(clock, 1);

    private TestNode start(int id, @Nullable CryptoSettings crypto, int... peers) {
        TestNode node = new TestNode(clock, KnetSettings.defaults(id).withCrypto(crypto), allProviders());
        for (int peer : peers) {
            node.peer(peer, 1);
        }
        return node;
    }

    private ProviderSet allProviders() {
        return new ProviderSet(
                List.of(network.provider("udp")), List.of(new TestZlib()), List.of(new TestCrypto("nss")));
    }

    private static void assertLog(TestNode node, String... beginnings) {
        List<String> lines = node.log().stream().sorted().toList();
        assertEquals(beginnings.length, lines.size(), lines::toString);
        for (int i = 0; i < beginnings.length; i++) {
            assertTrue(lines.get(i).startsWith(beginnings[i]), lines::toString);
        }
    }

    private static String wrongKeyOf(int id) {
        return "WARN rx: Cannot decrypt or authenticate packets from 10.0.0." + id + ":5405 (host " + id + ")";
    }

    @Test
    void reportsAWrongKeyOnBothSidesOnceAMinuteForEachPeer() {
        TestNode one = start(1, KEY, 2, 3);
        TestNode two = start(2, KEY, 1, 3);
        TestNode three = start(3, OTHER_KEY, 1, 2);
        clock.runMillis(59_000);
        assertLog(one, wrongKeyOf(3));
        assertLog(two, wrongKeyOf(3));
        assertLog(three, wrongKeyOf(1), wrongKeyOf(2));
        assertTrue(one.handle.statistics().dropped(DropReason.NOT_AUTHENTIC) > 50);
        clock.runMillis(5000);
        assertLog(one, wrongKeyOf(3), wrongKeyOf(3));
    }

    @Test
    void reportsAWrongKeyOfASenderOutsideOfTheNodelist() {
        TestNode one = start(1, KEY, 2);
        start(3, OTHER_KEY, 1);
        clock.runMillis(5000);
        assertLog(one, "WARN rx: Cannot decrypt or authenticate packets from 10.0.0.3:5405, which is not in the");
    }

    @Test
    void reportsAnUnencryptedPeerOnBothSides() {
        TestNode one = start(1, KEY, 2);
        TestNode two = start(2, null, 1);
        clock.runMillis(5000);
        assertLog(
                one,
                "WARN rx: host: 2 does not encrypt its packets, and this node does encrypt"
                        + " (source address 10.0.0.2");
        assertLog(two, "WARN rx: host: 1 seems to encrypt its packets, and this node does not (source address 10.0");
    }

    /** Without a cipher, the header of a packet is readable and an HMAC follows it. */
    @Test
    void doesNotMistakeAPeerWithOnlyAHashForAnUnencryptedOne() throws IOException {
        TestNode encrypting = start(2, KEY, 1);
        TestNode unencrypted = start(4, null, 3);
        for (int id : new int[] {1, 3}) {
            byte[] ping = new byte[Ping.LENGTH + TestCrypto.HASH_BYTES];
            Ping.put(ByteBuffer.wrap(ping), 0, id, 0, 0, 0, true);
            new ScriptedPeer(clock, network, id, id + 1).send(ping);
        }
        clock.runMillis(10);
        assertLog(encrypting, wrongKeyOf(1));
        assertLog(unencrypted, "WARN rx: host: 3 seems to encrypt");
    }

    @Test
    void staysQuietAboutLatePacketsOfAKeyChange() {
        TestNode one = start(1, KEY, 2);
        TestNode two = start(2, KEY, 1);
        clock.runMillis(3000);
        one.loop.run(() -> one.handle.setCrypto(2, OTHER_KEY));
        two.loop.run(() -> two.handle.setCrypto(2, OTHER_KEY));
        one.loop.run(() -> {
            one.handle.useCrypto(2);
            one.handle.setCrypto(1, null);
        });
        two.unicast(1, new byte[10]);
        two.loop.run(() -> two.handle.useCrypto(2));
        clock.runMillis(3000);
        assertTrue(one.handle.statistics().dropped(DropReason.NOT_AUTHENTIC) > 0);
        assertLog(one);
    }

    private TestNode startWithoutProviders() {
        KnetSettings settings =
                KnetSettings.defaults(1).withCrypto(KEY).withCompression(new CompressionSettings("zlib", 0, 1));
        TestNode node = new TestNode(clock, settings, ProviderSet.NONE);
        node.peer(2, 1);
        return node;
    }

    @Test
    void staysQuietWhileProvidersAreStarting() {
        TestNode node = startWithoutProviders();
        start(2, KEY, 1);
        node.useTransports(network.provider("udp"));
        clock.runMillis(3000);
        node.useCryptos(new TestCrypto("nss"));
        node.useCompressions(new TestZlib());
        node.loop.run(node.handle::startupFinished);
        assertLog(node);
        assertEquals(0, node.handle.statistics().dropped(DropReason.NOT_AUTHENTIC));
    }

    @Test
    void reportsProvidersThatAreMissingAfterTheStartOnceForEachAbsence() {
        String crypto = "ERROR crypto: No provider for nss aes256/sha256";
        String compression = "WARN compress: No provider for model zlib";
        String transport = "WARN transport: No provider for udp";
        TestNode node = startWithoutProviders();
        node.loop.run(node.handle::startupFinished);
        node.use(ProviderSet.NONE);
        assertLog(node, crypto, compression, transport);
        node.use(allProviders());
        node.useCryptos();
        assertLog(node, crypto, crypto, compression, transport);
    }
}
