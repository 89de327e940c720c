package carousel.itest.fuzz;

import carousel.api.compression.CompressionProvider;
import carousel.api.compression.Compressor;
import carousel.api.compression.Decompressor;
import carousel.itest.verify.network.Providers;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * Fuzzes the decoder of every compression model. One byte selects the model and buffer type, and one the capacity of
 * the output buffer. The rest is the stream.
 */
public final class DecompressorTarget {
    private static final int MAX_MESSAGE_BYTES = 65_536;
    private static final int GUARD_BYTES = 64;
    private static final byte GUARD = 0x5a;
    private static final List<CompressionProvider> MODELS = new Providers().compressions();
    private static final byte[] GOOD_MESSAGE = new byte[500];
    private static final List<Decompressor> DECODERS =
            MODELS.stream().map(CompressionProvider::newDecompressor).toList();
    private static final List<byte[]> GOOD_STREAMS =
            MODELS.stream().map(DecompressorTarget::goodStream).toList();

    private DecompressorTarget() {}

    /** The models' names, in the order in which the first byte chooses among them. */
    static List<CompressionProvider> models() {
        return MODELS;
    }

    /** Called by the fuzzer. */
    public static void fuzzerTestOneInput(byte[] bytes) {
        Input input = new Input(bytes);
        int choice = input.nextByte();
        int capacity = input.nextByte();
        byte[] stream = input.rest();
        int model = choice % MODELS.size();
        boolean isDirect = choice / MODELS.size() % 2 == 0;
        int capacityBytes = capacity == 0 ? MAX_MESSAGE_BYTES : capacity * 16;
        decompress(DECODERS.get(model), stream, capacityBytes, isDirect);
        // The decoder must still work after any input.
        ByteBuffer target = decompress(DECODERS.get(model), GOOD_STREAMS.get(model), GOOD_MESSAGE.length, isDirect);
        byte[] message = new byte[target.flip().remaining()];
        target.get(message);
        Violation.require(
                Arrays.equals(message, GOOD_MESSAGE),
                "model " + MODELS.get(model).model() + " fails on a good stream after a bad one");
    }

    private static ByteBuffer decompress(Decompressor decoder, byte[] stream, int capacityBytes, boolean isDirect) {
        ByteBuffer source = (isDirect ? ByteBuffer.allocateDirect(stream.length) : ByteBuffer.allocate(stream.length))
                .put(stream)
                .flip();
        ByteBuffer target = isDirect
                ? ByteBuffer.allocateDirect(capacityBytes + GUARD_BYTES)
                : ByteBuffer.allocate(capacityBytes + GUARD_BYTES);
        for (int i = capacityBytes; i < capacityBytes + GUARD_BYTES; i++) {
            target.put(i, GUARD);
        }
        target.limit(capacityBytes);
        boolean isWhole = decoder.decompress(source, target);
        Violation.require(
                source.position() == 0 && source.limit() == stream.length,
                "decompression changed the position or limit of its input buffer");
        Violation.require(target.limit() == capacityBytes, "the limit of the output buffer changed");
        Violation.require(
                isWhole || target.position() == 0, "an invalid stream changed the position of the output buffer");
        ByteBuffer guard = target.duplicate().clear();
        for (int i = capacityBytes; i < capacityBytes + GUARD_BYTES; i++) {
            Violation.require(guard.get(i) == GUARD, "bytes were written past the limit of the output buffer");
        }
        return target;
    }

    private static byte[] goodStream(CompressionProvider model) {
        ByteBuffer stream = ByteBuffer.allocateDirect(GOOD_MESSAGE.length);
        try (Compressor compressor = model.newCompressor(1)) {
            Violation.require(compressor.compress(ByteBuffer.wrap(GOOD_MESSAGE), stream), "zeros do not shrink");
        }
        byte[] bytes = new byte[stream.flip().remaining()];
        stream.get(bytes);
        return bytes;
    }
}
