package carousel.knet.internal.compression;

import carousel.api.compression.CompressionProvider;
import carousel.api.compression.Compressor;
import carousel.api.internal.SubsystemLog;
import carousel.api.internal.knet.Knet;
import carousel.api.knet.CompressionSettings;
import carousel.api.loop.EventLoop;
import carousel.knet.internal.HandleCounters;
import carousel.knet.internal.MissingProviders;
import carousel.knet.internal.provider.CodecChoice;
import carousel.knet.internal.provider.FailedCheckException;
import carousel.knet.internal.provider.ProviderFailures;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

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

    /** The level for checking a model that only the peers use. All models have it. */
    private static final int CHECK_LEVEL = 1;

    private static final int DEFAULT_THRESHOLD_BYTES = 100;
    private static final long VERIFICATION_INTERVAL_NANOS = 100_000_000L;
    private static final Logger LOG = SubsystemLog.of("KNET");

    private final EventLoop loop;
    private final HandleCounters counters;
    private final MissingDecompressor missingDecompressor;
    private final MissingProviders missingProviders;
    private @Nullable CompressionSettings settings;
    private List<CompressionProvider> available = List.of();

    private final ProviderFailures failures;

    /** The provider of the configured model. */
    private CodecChoice<CompressionProvider, CompressionCodec> own;

    private @Nullable ByteBuffer compressed;
    private @Nullable ByteBuffer verified;
    private long verifiedNanos;
    private int usedModelNumber = NONE;
    /**
     * The number of the configured compression model, which the peers presumably use too; negative if it is unknown.
     */
    private int clusterModelNumber = NONE;

    private boolean isPostponementLogged;

    /** The providers of the other models that peers have used, by model number. */
    private final Map<Integer, CodecChoice<CompressionProvider, CompressionCodec>> others = new TreeMap<>();

    private @Nullable ByteBuffer decompressed;
    private Consumer<String> missingModelListener = model -> {};

    public Compression(
            EventLoop loop,
            @Nullable CompressionSettings settings,
            HandleCounters counters,
            MissingProviders missingProviders,
            ProviderFailures failures) {
        this.failures = failures;
        own = newChoice(settings);
        this.missingProviders = missingProviders;
        this.loop = loop;
        verifiedNanos = loop.nanoTime();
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
        CodecChoice<CompressionProvider, CompressionCodec> next = newChoice(wanted);
        next.select(providersOf(wanted));
        IllegalArgumentException rejection = levelRejection(next);
        if (rejection != null) {
            next.close();
            throw rejection;
        }
        close();
        settings = wanted;
        own = next;
        isPostponementLogged = false;
        updateClusterModel(wanted, own.provider());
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
        return compressor() == null ? NONE : clusterModelNumber;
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
        Compressor encoder = compressor();
        if (encoder != null && length > thresholdBytes) {
            ByteBuffer target = compressed;
            if (target == null) {
                target = ByteBuffer.allocateDirect(Knet.MAX_MESSAGE_BYTES);
                compressed = target;
            }
            // The limit makes the compressor fail unless the result is shorter.
            target.clear().limit(length - 1);
            if (compress(encoder, message, target) && isReadable(target.flip(), message)) {
                usedModelNumber = clusterModelNumber;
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
        CodecChoice<CompressionProvider, CompressionCodec> choice = choiceFor(modelNumber);
        if (choice.codec() == null) {
            if (modelNumber < MODELS.size()) {
                missingModelListener.accept(MODELS.get(modelNumber));
            }
            if (modelNumber == clusterModelNumber) {
                missingDecompressor.missed();
            }
            return null;
        }
        if (!choice.decode(message, target)) {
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
        others.forEach((number, choice) -> choice.select(providersOf(number)));
        if (settings != null) {
            useTransmitProvider(settings);
        }
        if (own.provider() != null) {
            missingDecompressor.found();
        }
    }

    public void close() {
        own.close();
        others.values().forEach(CodecChoice::close);
        others.clear();
    }

    /** Creates a choice for the configured model, or with null for a model that is only received. */
    private CodecChoice<CompressionProvider, CompressionCodec> newChoice(@Nullable CompressionSettings wanted) {
        return new CodecChoice<>(failures, provider -> {
            CompressionCodec codec = new CompressionCodec(provider, wanted == null ? CHECK_LEVEL : wanted.level());
            if (wanted != null) {
                codec.compressor(); // A rejected level must show now.
            }
            return codec;
        });
    }

    private CodecChoice<CompressionProvider, CompressionCodec> choiceFor(int modelNumber) {
        CodecChoice<CompressionProvider, CompressionCodec> choice =
                modelNumber == clusterModelNumber ? own : others.get(modelNumber);
        if (choice == null) {
            choice = newChoice(null);
            choice.select(providersOf(modelNumber));
            others.put(modelNumber, choice);
        }
        return choice;
    }

    private List<CompressionProvider> providersOf(@Nullable CompressionSettings wanted) {
        return available.stream()
                .filter(provider -> wanted != null && provider.model().equals(wanted.model()))
                .toList();
    }

    private List<CompressionProvider> providersOf(int modelNumber) {
        return available.stream()
                .filter(provider -> provider.modelNumber() == modelNumber)
                .toList();
    }

    /** Returns a provider's model, and throws if the peers know that model under another number. */
    public static String checkedModel(CompressionProvider provider) {
        int expected = MODELS.indexOf(provider.model());
        if (provider.modelNumber() != expected && expected > NONE) {
            throw new FailedCheckException("its model number is " + provider.modelNumber() + ", expected " + expected);
        }
        return provider.model();
    }

    private @Nullable Compressor compressor() {
        CompressionCodec codec = own.codec();
        return codec == null ? null : codec.compressor();
    }

    private static @Nullable IllegalArgumentException levelRejection(
            CodecChoice<CompressionProvider, CompressionCodec> choice) {
        CompressionCodec codec = choice.codec();
        return codec == null ? null : codec.levelRejection();
    }

    /** Returns a log message if the configured model has no provider. */
    public Optional<String> missingProvider() {
        return settings == null || own.provider() != null
                ? Optional.empty()
                : Optional.of(
                        "compress: No provider for model " + settings.model() + ": messages are sent uncompressed");
    }

    /** Returns why outgoing messages are not compressed with a provider, or an empty string if they are. */
    @SuppressWarnings("ReferenceEquality") // compares instances
    public String reasonUnused(CompressionProvider provider) {
        if (settings == null || !settings.model().equals(provider.model())) {
            return "knet_compression_model is " + (settings == null ? "none" : settings.model());
        }
        if (provider != own.provider()) {
            return "another provider of this model has a higher service.ranking, or the same and is older";
        }
        return compressor() == null ? "it rejected knet_compression_level " + settings.level() : "";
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

    @SuppressWarnings("ReferenceEquality") // compares instances
    private void useTransmitProvider(CompressionSettings wanted) {
        CompressionProvider before = own.provider();
        own.select(providersOf(wanted));
        CompressionProvider best = own.provider();
        if (best == null || best == before) {
            // Keep clusterModelNumber, because the peers may still compress with this model.
            return;
        }
        updateClusterModel(wanted, best);
        IllegalArgumentException rejection = levelRejection(own);
        if (rejection != null) {
            LOG.error(
                    "compress: Model {} rejected knet_compression_level {}, so messages are sent uncompressed: {}",
                    wanted.model(),
                    wanted.level(),
                    rejection.getMessage());
        }
    }

    private boolean compress(Compressor encoder, ByteBuffer message, ByteBuffer target) {
        long begin = loop.nanoTime();
        int from = message.position();
        int to = message.limit();
        try {
            boolean isShorter = encoder.compress(message, target);
            counters.txCompressTime.add(loop.nanoTime() - begin, 1);
            return isShorter;
        } catch (Throwable e) {
            own.drop(e);
            return false;
        } finally {
            message.limit(to).position(from);
        }
    }

    /**
     * Checks a sample of a deployed provider's output. Heartbeats are not compressed, so a node that sent unreadable
     * messages would stay in the ring and halt it.
     */
    private boolean isReadable(ByteBuffer stream, ByteBuffer message) {
        if (!own.hasReference() || loop.nanoTime() - verifiedNanos < VERIFICATION_INTERVAL_NANOS) {
            return true;
        }
        verifiedNanos = loop.nanoTime();
        if (verified == null) {
            verified = ByteBuffer.allocateDirect(Knet.MAX_MESSAGE_BYTES);
        }
        return own.verify(stream, message, verified);
    }
}
