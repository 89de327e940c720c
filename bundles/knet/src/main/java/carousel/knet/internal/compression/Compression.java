package carousel.knet.internal.compression;

import carousel.api.compression.CompressionProvider;
import carousel.api.compression.Compressor;
import carousel.api.compression.Decompressor;
import carousel.api.knet.CompressionSettings;
import carousel.api.knet.Knet;
import carousel.api.loop.EventLoop;
import carousel.knet.internal.HandleCounters;
import carousel.knet.internal.MissingProviders;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compresses outgoing messages with the configured model, and decompresses incoming ones with the model that they name
 * (knet-wire 2.3, 3.6).
 */
public final class Compression {
    /** The model number of an uncompressed message. */
    public static final int NONE = 0;

    /**
     * The model number of zstd. A zstd message can crash a libknet peer that is not configured for zstd (knet-wire
     * 10.2).
     */
    public static final int ZSTD = 7;

    /** Names of libknet's models, by their numbers (knet-wire 2.3). */
    private static final List<String> MODELS = List.of("none", "zlib", "lz4", "lz4hc", "lzo2", "lzma", "bzip2", "zstd");

    private static final int MAX_MODEL_NUMBER = 255;
    private static final int DEFAULT_THRESHOLD_BYTES = 100;
    private static final Logger LOG = LoggerFactory.getLogger("KNET");

    private final EventLoop loop;
    private final HandleCounters counters;
    private final MissingDecompressor missingDecompressor;
    private final MissingProviders missingProviders;
    private @Nullable CompressionSettings settings;
    private List<CompressionProvider> available = List.of();

    private @Nullable CompressionProvider transmitProvider;
    private @Nullable Compressor compressor;
    private @Nullable ByteBuffer compressed;
    private int usedModelNumber = NONE;
    /**
     * The number of the configured compression model, which the peers presumably use too; negative if it is unknown.
     */
    private int clusterModelNumber = NONE;

    private boolean isFailureLogged;
    private boolean isPostponementLogged;

    private final @Nullable CompressionProvider[] providers = new @Nullable CompressionProvider[MAX_MODEL_NUMBER + 1];
    private final @Nullable Decompressor[] decompressors = new @Nullable Decompressor[MAX_MODEL_NUMBER + 1];
    private @Nullable ByteBuffer decompressed;
    private Consumer<String> missingModelListener = model -> {};

    public Compression(
            EventLoop loop,
            @Nullable CompressionSettings settings,
            HandleCounters counters,
            MissingProviders missingProviders) {
        this.missingProviders = missingProviders;
        this.loop = loop;
        this.settings = settings;
        this.counters = counters;
        missingDecompressor = new MissingDecompressor(loop);
        updateClusterModel(settings, null);
    }

    /**
     * Returns whether this node lacks the provider to decompress its peers' messages. It must then keep its links down,
     * or it would keep disrupting the ring.
     */
    public boolean isDecompressorMissing() {
        return settings != null && missingDecompressor.isOverdue();
    }

    /** Logs once that the links are down because the decompressor is missing. */
    public void reportMissingDecompressor() {
        if (settings != null && missingProviders.isStartupFinished()) {
            missingDecompressor.report(settings.model());
        }
    }

    private void updateClusterModel(@Nullable CompressionSettings wanted, @Nullable CompressionProvider provider) {
        if (provider != null) {
            clusterModelNumber = provider.modelNumber();
        } else {
            clusterModelNumber = wanted == null ? NONE : MODELS.indexOf(wanted.model());
        }
    }

    /**
     * Changes the model for outgoing messages. Null disables compression.
     *
     * @throws IllegalArgumentException if the model rejects the level; the previous model stays in use
     */
    public void configure(@Nullable CompressionSettings wanted) {
        CompressionProvider provider = wanted == null ? null : bestFor(wanted);
        Compressor encoder = wanted == null || provider == null ? null : provider.newCompressor(wanted.level());
        closeCompressor();
        settings = wanted;
        transmitProvider = provider;
        compressor = encoder;
        isFailureLogged = false;
        isPostponementLogged = false;
        updateClusterModel(wanted, provider);
        // Reset the detection of a missing decompressor. The next received message triggers it again if necessary.
        missingDecompressor.found();
    }

    /**
     * Sets the listener that receives the model's name whenever a message is dropped for lack of its provider. The
     * listener must not block. If it starts the provider, the ring's retransmission delivers the message.
     */
    public void setMissingModelListener(Consumer<String> listener) {
        missingModelListener = listener;
    }

    /** Returns the number of the model for outgoing messages, or {@link #NONE}. */
    public int transmitModelNumber() {
        CompressionProvider provider = transmitProvider;
        return provider == null || compressor == null ? NONE : provider.modelNumber();
    }

    /**
     * Compresses a message, provided that a compressor is configured and available and that the result is shorter.
     *
     * @param isSafeForAll whether all receivers can handle the compression model
     * @return the message itself, or a buffer that is valid until the next call; see {@link #usedModelNumber}
     */
    public ByteBuffer compress(ByteBuffer message, boolean isSafeForAll) {
        usedModelNumber = NONE;
        CompressionSettings configured = settings;
        if (configured == null) {
            return message;
        }
        if (!isSafeForAll) {
            logPostponement(configured);
            counters.txUncompressedPackets++;
            return message;
        }
        int length = message.remaining();
        int thresholdBytes = configured.thresholdBytes() == 0 ? DEFAULT_THRESHOLD_BYTES : configured.thresholdBytes();
        Compressor encoder = compressor;
        CompressionProvider provider = transmitProvider;
        if (encoder != null && provider != null && length > thresholdBytes) {
            ByteBuffer target = compressed;
            if (target == null) {
                target = ByteBuffer.allocateDirect(Knet.MAX_MESSAGE_BYTES);
                compressed = target;
            }
            // The limit makes the compressor fail unless the result is shorter.
            target.clear().limit(length - 1);
            if (compress(encoder, message, target)) {
                target.flip();
                usedModelNumber = provider.modelNumber();
                counters.txCompressedPackets++;
                counters.txCompressedOriginalBytes += length;
                counters.txCompressedSizeBytes += target.remaining();
                return target;
            }
        }
        counters.txUncompressedPackets++;
        return message;
    }

    /** Returns the number of the model that the last call of {@link #compress} used, for the data header. */
    public int usedModelNumber() {
        return usedModelNumber;
    }

    /** Decompresses a message into a buffer that is valid until the next call. Returns null on failure. */
    public @Nullable ByteBuffer decompress(int modelNumber, ByteBuffer message) {
        ByteBuffer target = decompressed;
        if (target == null) {
            target = ByteBuffer.allocateDirect(Knet.MAX_MESSAGE_BYTES);
            decompressed = target;
        }
        target.clear();
        long begin = loop.nanoTime();
        try {
            Decompressor decoder = decompressor(modelNumber);
            if (decoder == null) {
                if (modelNumber < MODELS.size()) {
                    missingModelListener.accept(MODELS.get(modelNumber));
                }
                if (modelNumber == clusterModelNumber) {
                    missingDecompressor.missed();
                }
                return null;
            }
            if (!decoder.decompress(message, target)) {
                return null;
            }
        } catch (RuntimeException e) {
            logFailure("decompress", e);
            return null;
        }
        target.flip();
        counters.rxCompressTime.add(loop.nanoTime() - begin, 1);
        counters.rxCompressedPackets++;
        counters.rxCompressedSizeBytes += message.remaining();
        counters.rxCompressedOriginalBytes += target.remaining();
        return target;
    }

    /** Sets the available providers, highest ranking first. A provider in use is replaced only by a better one. */
    public void useProviders(List<CompressionProvider> currentProviders) {
        available = currentProviders;
        for (int number = 1; number <= MAX_MODEL_NUMBER; number++) {
            CompressionProvider best = null;
            for (CompressionProvider candidate : available) {
                if (best == null && candidate.modelNumber() == number) {
                    best = candidate;
                }
            }
            if (best != providers[number]) {
                closeDecompressor(number);
                providers[number] = best;
            }
        }
        if (settings != null) {
            useTransmitProvider(settings);
        }
        if (clusterModelNumber > NONE && providers[clusterModelNumber] != null) {
            missingDecompressor.found();
        }
    }

    public void close() {
        closeCompressor();
        for (int number = 0; number <= MAX_MODEL_NUMBER; number++) {
            closeDecompressor(number);
        }
    }

    private @Nullable CompressionProvider bestFor(CompressionSettings wanted) {
        for (CompressionProvider candidate : available) {
            if (candidate.model().equals(wanted.model())) {
                return candidate;
            }
        }
        return null;
    }

    /** Returns a log message if the configured model has no provider. */
    public Optional<String> missingProvider() {
        return settings == null || transmitProvider != null
                ? Optional.empty()
                : Optional.of(
                        "compress: No provider for model " + settings.model() + ": messages are sent uncompressed");
    }

    /** Returns why outgoing messages are not compressed with a provider, or an empty string if they are. */
    public String reasonUnused(CompressionProvider provider) {
        if (settings == null || !settings.model().equals(provider.model())) {
            return "knet_compression_model is " + (settings == null ? "none" : settings.model());
        }
        if (provider != transmitProvider) {
            return "another provider of this model has a higher service.ranking, or the same and is older";
        }
        return compressor == null ? "it rejected knet_compression_level " + settings.level() : "";
    }

    private void logPostponement(CompressionSettings wanted) {
        if (!isPostponementLogged) {
            LOG.info(
                    "compress: Sending uncompressed messages until every Corosync peer has sent a message compressed"
                            + " with {}, because a compressed message can crash a Corosync daemon that is not configured for"
                            + " that model",
                    wanted.model());
            isPostponementLogged = true;
        }
    }

    private void useTransmitProvider(CompressionSettings wanted) {
        CompressionProvider best = bestFor(wanted);
        if (best == transmitProvider) {
            return;
        }
        closeCompressor();
        transmitProvider = best;
        if (best == null) {
            // The provider is gone. Keep clusterModelNumber, because the peers may still compress with this model.
            return;
        }
        updateClusterModel(wanted, best);
        isFailureLogged = false;
        try {
            compressor = best.newCompressor(wanted.level());
        } catch (RuntimeException e) {
            LOG.error(
                    "compress: Model {} rejected knet_compression_level {}, so messages are sent uncompressed: {}",
                    wanted.model(),
                    wanted.level(),
                    e.getMessage());
        }
    }

    private boolean compress(Compressor encoder, ByteBuffer message, ByteBuffer target) {
        long begin = loop.nanoTime();
        try {
            boolean isShorter = encoder.compress(message, target);
            counters.txCompressTime.add(loop.nanoTime() - begin, 1);
            return isShorter;
        } catch (RuntimeException e) {
            logFailure("compress", e);
            return false;
        }
    }

    private void logFailure(String operation, RuntimeException e) {
        if (!isFailureLogged) {
            LOG.error("compress: The compression provider failed to {} a message", operation, e);
            isFailureLogged = true;
        }
    }

    private void closeCompressor() {
        Compressor encoder = compressor;
        compressor = null;
        if (encoder != null) {
            encoder.close();
        }
    }

    private void closeDecompressor(int modelNumber) {
        Decompressor decoder = decompressors[modelNumber];
        decompressors[modelNumber] = null;
        if (decoder != null) {
            decoder.close();
        }
    }

    private @Nullable Decompressor decompressor(int modelNumber) {
        Decompressor decoder = decompressors[modelNumber];
        CompressionProvider provider = providers[modelNumber];
        if (decoder == null && provider != null) {
            decoder = provider.newDecompressor();
            decompressors[modelNumber] = decoder;
        }
        return decoder;
    }
}
