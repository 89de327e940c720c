package carousel.administration.internal;

import carousel.common.wire.Decoder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** The fields of the administration's messages and files that {@link Decoder} does not have. */
final class PeerFields {
    private PeerFields() {}

    /** Reads elements up to the end of the bytes. These lists have no count. */
    static <T> List<T> decodeAll(ByteBuffer bytes, Function<Decoder, T> element) {
        Decoder in = new Decoder(bytes);
        List<T> list = new ArrayList<>();
        while (in.hasRemaining()) {
            list.add(element.apply(in));
        }
        return list;
    }

    /** Copies the remaining bytes without consuming them. */
    static byte[] array(ByteBuffer bytes) {
        return new Decoder(bytes).getRaw(bytes.remaining());
    }
}
