package carousel.compression.lz4.internal;

import carousel.api.compression.CompressionProvider;
import carousel.api.compression.Compressor;
import carousel.api.compression.Decompressor;
import carousel.api.internal.SubsystemLog;
import org.osgi.annotation.bundle.Capability;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.slf4j.Logger;

/** The model {@code lz4}: one raw LZ4 block, without a frame or a size field. */
@Component(configurationPolicy = ConfigurationPolicy.IGNORE, immediate = true)
@Capability(namespace = CompressionProvider.NAMESPACE, attribute = "model=lz4")
public final class Lz4Provider implements CompressionProvider {
    private static final Logger LOGGER = SubsystemLog.of("KNET");

    private final Lz4Library library;

    /** Creates the provider with the fastest available implementation. */
    @Activate
    public Lz4Provider() {
        this(Lz4Library.fastest());
    }

    Lz4Provider(Lz4Library library) {
        this.library = library;
    }

    @Override
    public String model() {
        return "lz4";
    }

    @Override
    public int modelNumber() {
        return 2;
    }

    /**
     * Creates a compressor.
     *
     * @param level the acceleration: higher values are faster and compress less. Values below 1 mean 1, and the library
     *     caps large values. The Java implementation always uses 1, which does not affect compatibility
     */
    @Override
    public Compressor newCompressor(int level) {
        if (level > 1 && !library.isNative()) {
            LOGGER.warn("Compression level {} of model lz4 needs the native lz4 library. Using level 1.", level);
        }
        return Lz4BlockCompressor.fast(library, Math.max(1, level));
    }

    @Override
    public Decompressor newDecompressor() {
        return new Lz4BlockDecompressor(library);
    }
}
