package carousel.recorder.internal;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Stores the segments of a recording. They are numbered from 0 and have the same size. Used by the log thread. */
interface SegmentStore extends AutoCloseable {
    /**
     * Stores a segment's header and its records up to the buffer's position.
     *
     * @param storedBytes the length that was stored earlier; only the header has changed in that part
     */
    void store(int number, ByteBuffer segment, int storedBytes);

    /** Returns a stored segment, in native byte order. */
    ByteBuffer load(int number, int sizeBytes) throws IOException;

    /** Discards the recording, so that the next process does not mistake it for the remains of a crash. */
    @Override
    void close();
}
