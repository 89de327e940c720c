package carousel.knet.internal.provider;

import java.nio.ByteBuffer;

/** The objects with which a crypto or compression provider works. Any method may throw whatever the provider throws. */
public interface Codec {
    /** Decrypts or decompresses the source into the target. Returns false if the source is invalid. */
    boolean decode(ByteBuffer source, ByteBuffer target);

    /** Returns whether the reader restores a message that this codec has encoded. Does not change the buffer. */
    boolean isReadBy(Codec reader, ByteBuffer message);

    void close();
}
