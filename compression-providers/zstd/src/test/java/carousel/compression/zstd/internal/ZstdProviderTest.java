package carousel.compression.zstd.internal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.compression.Compressor;
import carousel.api.compression.Decompressor;
import carousel.itest.compression.CompressionContract;
import carousel.itest.compression.CompressionTraits;
import carousel.itest.compression.SampleMessages;
import com.github.luben.zstd.Zstd;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

class ZstdProviderTest extends CompressionContract {
    private static final List<Integer> LEVELS = List.of(3, -5, 0, 1, 19, 1000);

    private final ZstdProvider provider = new ZstdProvider();

    ZstdProviderTest() {
        super(
                new ZstdProvider(),
                new CompressionTraits(
                        "zstd",
                        7,
                        List.of(
                                "compress-zstd-1.json",
                                "compress-zstd-3.json",
                                "compress-zstd-19.json",
                                "compress-zstd-64k.json"),
                        LEVELS,
                        Map.of(),
                        true,
                        false,
                        new byte[] {0x28, (byte) 0xb5, 0x2f, (byte) 0xfd},
                        1000,
                        40_000,
                        5));
    }

    @ParameterizedTest
    @FieldSource("LEVELS")
    @ValueSource(ints = -1_000_000) // too fast to compress anything, so the contract cannot use it
    void libraryReadsEveryLevel(int level) {
        Random random = new Random(level);
        try (Compressor compressor = provider.newCompressor(level);
                Decompressor decompressor = provider.newDecompressor()) {
            for (int size : new int[] {1, 500, LARGEST_MESSAGE_BYTES}) {
                for (byte[] message : SampleMessages.ofEveryKind(size, random)) {
                    byte[] stream = compress(compressor, message);
                    assertArrayEquals(message, Zstd.decompress(stream, size));
                    assertArrayEquals(message, decompress(decompressor, stream, size));
                }
            }
        }
    }

    @Test
    void writesContentSizeWithoutChecksumOrDictionary() {
        try (Compressor compressor = provider.newCompressor(3)) {
            byte[] stream = compress(compressor, SampleMessages.text(1000));
            assertEquals(1000, Zstd.getFrameContentSize(stream));
            int descriptor = stream[4];
            assertEquals(0, descriptor & 0x04, "checksum flag");
            assertEquals(0, descriptor & 0x03, "dictionary id flag");
        }
    }

    @Test
    void clampsOutOfRangeLevels() {
        byte[] message = SampleMessages.text(5000);
        try (Compressor largest = provider.newCompressor(Zstd.maxCompressionLevel());
                Compressor beyond = provider.newCompressor(Integer.MAX_VALUE);
                Compressor fastest = provider.newCompressor(-100)) {
            assertArrayEquals(compress(largest, message), compress(beyond, message));
            assertTrue(compress(largest, message).length < compress(fastest, message).length);
        }
    }

    @Test
    void rejectsWrongMagicNumber() {
        ByteBuffer target = ByteBuffer.allocateDirect(LARGEST_MESSAGE_BYTES);
        try (Compressor compressor = provider.newCompressor(3);
                Decompressor decompressor = provider.newDecompressor()) {
            byte[] stream = compress(compressor, SampleMessages.text(1500));
            for (int bit = 0; bit < 32; bit++) {
                byte[] damaged = stream.clone();
                damaged[bit / 8] ^= (byte) (1 << bit % 8);
                assertFalse(decompressor.decompress(ByteBuffer.wrap(damaged), target.clear()), "bit " + bit);
            }
            assertTrue(decompressor.decompress(ByteBuffer.wrap(stream), target.clear()));
        }
    }
}
