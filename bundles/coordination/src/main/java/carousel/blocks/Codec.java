package carousel.blocks;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.function.Function;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Converts the values of a {@link DistributedMap} to bytes and back. Implementations must be thread-safe, and all
 * members must use compatible codecs for one map.
 *
 * <p>Conditional operations compare the encoded bytes, so equal values must have equal encodings. A codec runs on the
 * calling thread or on the callback executor, and never inside the replication protocol.
 *
 * @param <V> the type of the values
 */
@ConsumerType
public interface Codec<V> {
    /** Stores strings as UTF-8. */
    Codec<String> STRING = of(text -> text.getBytes(UTF_8), bytes -> new String(bytes, UTF_8));

    /** Stores numbers as eight bytes, big-endian. */
    Codec<Long> LONG =
            of(number -> ByteBuffer.allocate(Long.BYTES).putLong(number).array(), bytes -> {
                if (bytes.length != Long.BYTES) {
                    throw new IllegalArgumentException("The value has " + bytes.length + " bytes, expected 8.");
                }
                return ByteBuffer.wrap(bytes).getLong();
            });

    /** Stores byte arrays unchanged. The map copies them. */
    Codec<byte[]> BYTES = of(Function.identity(), Function.identity());

    /** Encodes a value. The map copies the result. */
    byte[] encode(V value);

    /** Decodes a value. The codec may keep or modify the array. */
    V decode(byte[] bytes);

    /** Returns a codec that consists of two functions. */
    static <V> Codec<V> of(Function<V, byte[]> encoder, Function<byte[], V> decoder) {
        return new Codec<>() {
            @Override
            public byte[] encode(V value) {
                return encoder.apply(value);
            }

            @Override
            public V decode(byte[] bytes) {
                return decoder.apply(bytes);
            }
        };
    }
}
