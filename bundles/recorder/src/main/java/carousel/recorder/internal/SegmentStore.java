package carousel.recorder.internal;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Stores the segments of a recording. They are numbered from 0 and have the same size. For the log's thread only. */
interface SegmentStore extends AutoCloseable {
    /**
     * Stores the head of a segment and its records up to its position.
     *
     * @param storedBytes how much of the segment has been stored before; only the head has changed in that part
     */
    void store(int number, ByteBuffer segment, int storedBytes);

    /** Returns a segment that was stored, in the machine's byte order. */
    ByteBuffer load(int number, int sizeBytes) throws IOException;

    /** The recording is over, and was not left behind by the end of a process. */
    @Override
    void close();
}
