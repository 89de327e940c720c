package carousel.compression.zlib.internal;

import carousel.api.compression.Decompressor;
import java.nio.ByteBuffer;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;

/** Decompresses with a single inflater, which is reset for each message. */
final class ZlibDecompressor implements Decompressor {
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    private final Inflater inflater = new Inflater();

    /** {@inheritDoc} Trailing bytes after the end of the stream are an error. */
    @Override
    public boolean decompress(ByteBuffer source, ByteBuffer target) {
        int sourcePosition = source.position();
        int targetPosition = target.position();
        boolean complete;
        inflater.reset();
        inflater.setInput(source);
        try {
            int bytes = 1;
            while (!inflater.finished() && bytes > 0) {
                bytes = inflater.inflate(target);
            }
            complete = inflater.finished() && inflater.getRemaining() == 0;
        } catch (DataFormatException e) {
            complete = false;
        }
        inflater.setInput(EMPTY);
        source.position(sourcePosition);
        if (!complete) {
            target.position(targetPosition);
        }
        return complete;
    }

    @Override
    public void close() {
        inflater.end();
    }
}
