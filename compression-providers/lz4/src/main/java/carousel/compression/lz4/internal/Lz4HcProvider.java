package carousel.compression.lz4.internal;

import carousel.api.compression.CompressionProvider;
import carousel.api.compression.Compressor;
import carousel.api.compression.Decompressor;
import org.osgi.annotation.bundle.Capability;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;

/** The model {@code lz4hc}: the block format of lz4, with slower but better compression. */
@Component(configurationPolicy = ConfigurationPolicy.IGNORE, immediate = true)
@Capability(namespace = CompressionProvider.NAMESPACE, attribute = "model=lz4hc")
public final class Lz4HcProvider implements CompressionProvider {
    private static final int DEFAULT_LEVEL = 9;
    private static final int MAX_LEVEL = 12;

    private final Lz4Library library;

    /** Creates the provider with the fastest available implementation. */
    @Activate
    public Lz4HcProvider() {
        this(Lz4Library.fastest());
    }

    Lz4HcProvider(Lz4Library library) {
        this.library = library;
    }

    @Override
    public String model() {
        return "lz4hc";
    }

    @Override
    public int modelNumber() {
        return 3;
    }

    /**
     * Creates a compressor.
     *
     * @param level the compression level, 1 to 12. As in libknet, lower values mean 9 and higher values mean 12
     */
    @Override
    public Compressor newCompressor(int level) {
        return Lz4BlockCompressor.high(library, level < 1 ? DEFAULT_LEVEL : Math.min(level, MAX_LEVEL));
    }

    @Override
    public Decompressor newDecompressor() {
        return new Lz4BlockDecompressor(library);
    }
}
