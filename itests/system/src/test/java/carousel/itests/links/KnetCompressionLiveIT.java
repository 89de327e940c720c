package carousel.itests.links;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.compression.CompressionProvider;
import carousel.api.knet.CompressionSettings;
import carousel.api.knet.KnetSettings;
import carousel.api.knet.KnetStatistics;
import carousel.itests.links.LibknetPeer.Values;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The link manager and a real libknet with every compression that ships. */
class KnetCompressionLiveIT extends KnetPairFixture {
    private static final int THRESHOLD = 200;
    private static final int LEVEL = 1;

    private KnetPair pair;

    static Stream<String> models() {
        return CarouselPeer.compressions().stream()
                .map(CompressionProvider::model)
                .distinct();
    }

    private void start(String ourModel, String libknetModel) throws Exception {
        pair = pair();
        pair.settings = KnetSettings.defaults(KnetPair.OURS)
                .withCompression(new CompressionSettings(ourModel, THRESHOLD, LEVEL));
        pair.startLibknet();
        if (libknetModel != null) {
            pair.libknet.command("compress " + libknetModel + " " + THRESHOLD + " " + LEVEL);
        }
        pair.startOurs();
        pair.awaitUp();
    }

    @ParameterizedTest
    @MethodSource("models")
    void exchangesCompressibleAndIncompressibleMessages(String model) throws Exception {
        start(model, model);
        int shrinking = 0;
        // libknet sends first, which shows that it supports the model
        for (int bytes : List.of(THRESHOLD + 1, 1500, 20_000, 65_536)) {
            pair.checkLibknetToOurs(KnetMessages.text(0, 5, bytes));
            pair.checkOursToLibknet(KnetMessages.text(0, 5, bytes));
            shrinking += 5;
        }
        for (int bytes : List.of(1, THRESHOLD)) {
            pair.checkLibknetToOurs(KnetMessages.text(0, 5, bytes));
            pair.checkOursToLibknet(KnetMessages.text(0, 5, bytes));
        }
        for (int bytes : List.of(THRESHOLD + 1, 20_000, 65_536)) {
            pair.checkLibknetToOurs(KnetMessages.noise(0, 5, bytes, bytes));
            pair.checkOursToLibknet(KnetMessages.noise(0, 5, bytes, bytes));
        }
        Values libknet = pair.libknet.statistics();
        KnetStatistics ours = pair.ours.statistics();
        assertEquals(shrinking, libknet.get("rx_compressed_packets"));
        assertEquals(shrinking, ours.rxCompressedPackets());
        assertEquals(shrinking, ours.txCompressedPackets());
        assertEquals(libknet.get("rx_compressed_original_bytes"), ours.txCompressedOriginalBytes());
        // libknet counts 8 bytes of header with each (knet-wire 7.3)
        assertEquals(libknet.get("rx_compressed_size_bytes"), ours.txCompressedSizeBytes() + 8L * shrinking);
    }

    /** A zstd packet crashes a libknet that has not loaded zstd (knet-wire 10.2). */
    @Test
    void doesNotSendZstdToLibknetWithoutZstd() throws Exception {
        start("zstd", "zlib");
        pair.checkOursToLibknet(KnetMessages.text(0, 20, 5000));
        pair.checkLibknetToOurs(KnetMessages.text(0, 20, 5000));
        pair.checkOursToLibknet(KnetMessages.text(KnetPair.LIBKNET, 20, 65_536));
        assertTrue(pair.libknet.isAlive());
    }
}
