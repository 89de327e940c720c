package carousel.recorder.internal;

import java.io.IOException;
import java.nio.channels.WritableByteChannel;

/** A sequence of flight recorder records that can be written to a file. */
interface FlightRecords {
    /** Returns the total length of the records in bytes, a multiple of 4. */
    int lengthBytes();

    /** Writes all records, oldest first. */
    void writeTo(WritableByteChannel channel) throws IOException;
}
