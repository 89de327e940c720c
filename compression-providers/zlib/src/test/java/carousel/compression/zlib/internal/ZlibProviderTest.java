package carousel.compression.zlib.internal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import carousel.api.compression.Compressor;
import carousel.itest.compression.CompressionContract;
import carousel.itest.compression.CompressionTraits;
import carousel.itest.compression.SampleMessages;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.zip.InflaterInputStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

class ZlibProviderTest extends CompressionContract {
    private static final List<Integer> LEVELS = List.of(6, -1, 0, 1, 9);

    private final ZlibProvider provider = new ZlibProvider();

    ZlibProviderTest() {
        super(
                new ZlibProvider(),
                new CompressionTraits(
                        "zlib",
                        1,
                        List.of(
                                "compress-zlib-1.json",
                                "compress-zlib-6.json",
                                "compress-zlib-9.json",
                                "compress-zlib-64k.json"),
                        LEVELS,
                        Map.of(
                                -2, "The compression level of model zlib is -2, expected -1 to 9.",
                                10, "The compression level of model zlib is 10, expected -1 to 9."),
                        true,
                        true,
                        new byte[] {0x78, (byte) 0x9c},
                        1000,
                        20_000,
                        10));
    }

    @ParameterizedTest
    @FieldSource("LEVELS")
    void inflaterStreamReadsEveryLevel(int level) throws IOException {
        Random random = new Random(level);
        try (Compressor compressor = provider.newCompressor(level)) {
            for (int size : new int[] {1, 500, LARGEST_MESSAGE_BYTES}) {
                for (byte[] message : SampleMessages.ofEveryKind(size, random)) {
                    byte[] stream = compress(compressor, message);
                    try (InflaterInputStream in = new InflaterInputStream(new ByteArrayInputStream(stream))) {
                        assertArrayEquals(message, in.readAllBytes());
                    }
                }
            }
        }
    }
}
