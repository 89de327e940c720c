package carousel.api.compression;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * Implements a compression model for knet. Register it as a service; the node looks it up by model name. The bundle
 * provides the capability {@code carousel.compression;model=NAME}.
 *
 * <p>While no provider of a model is registered, messages are sent uncompressed, and received packets that use the
 * model are dropped and counted.
 */
@ConsumerType
public interface CompressionProvider {
    /** The namespace of the bundle capability. */
    String NAMESPACE = "carousel.compression";

    /** Returns the value of {@code knet_compression_model} that selects this model, for example {@code zlib}. */
    String model();

    /** Returns the model's number in the knet data header, from 1 to 7 (knet-wire 2.3). */
    int modelNumber();

    /**
     * Creates a compressor for this model.
     *
     * @param level the value of {@code knet_compression_level}, whose meaning depends on the model
     * @throws IllegalArgumentException if the model does not support the level; the message states the valid range
     */
    Compressor newCompressor(int level);

    /** Creates a decompressor. It must accept the output of any encoder of this format, at any level. */
    Decompressor newDecompressor();
}
