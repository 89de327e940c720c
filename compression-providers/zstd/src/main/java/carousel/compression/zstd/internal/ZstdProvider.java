package carousel.compression.zstd.internal;

import carousel.api.compression.CompressionProvider;
import carousel.api.compression.Compressor;
import carousel.api.compression.Decompressor;
import carousel.api.internal.SubsystemLog;
import com.github.luben.zstd.util.Native;
import java.nio.ByteBuffer;
import org.osgi.annotation.bundle.Capability;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;

/** The model {@code zstd}: one zstd frame with its content size, without checksum or dictionary. */
@Component(configurationPolicy = ConfigurationPolicy.IGNORE, immediate = true)
@Capability(namespace = CompressionProvider.NAMESPACE, attribute = "model=zstd")
public final class ZstdProvider implements CompressionProvider {
    /** Loads and links the native library. The event loop would otherwise read the disk for that at the first message. */
    public ZstdProvider() {
        try {
            Native.load();
            roundTrip();
        } catch (LinkageError e) {
            SubsystemLog.of("KNET")
                    .warn(
                            "compress: The native library of zstd cannot be loaded, so zstd is unusable: {}",
                            e.toString());
        }
    }

    private static void roundTrip() {
        ByteBuffer compressed = ByteBuffer.allocate(64);
        try (Compressor compressor = new ZstdCompressor(0);
                Decompressor decompressor = new ZstdDecompressor()) {
            compressor.compress(ByteBuffer.allocate(16), compressed);
            decompressor.decompress(compressed.flip(), ByteBuffer.allocate(16));
            decompressor.decompress(ByteBuffer.allocate(16), ByteBuffer.allocate(16)); // links the report of an error
        }
    }

    @Override
    public String model() {
        return "zstd";
    }

    @Override
    public int modelNumber() {
        return 7;
    }

    /**
     * Creates a compressor.
     *
     * @param level any number. It is clamped to zstd's range, and 0 selects zstd's default
     */
    @Override
    public Compressor newCompressor(int level) {
        return new ZstdCompressor(level);
    }

    @Override
    public Decompressor newDecompressor() {
        return new ZstdDecompressor();
    }
}
