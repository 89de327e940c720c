package carousel.knet.internal.crypto;

import carousel.api.crypto.CryptoProvider;
import carousel.api.crypto.CryptoSettings;
import carousel.api.internal.SubsystemLog;
import carousel.knet.internal.provider.CodecChoice;
import carousel.knet.internal.provider.ProviderFailures;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** One crypto configuration and the provider that currently implements it. */
final class CryptoSlot {
    private static final Logger LOG = SubsystemLog.of("KNET");

    private final CryptoSettings settings;
    private final CodecChoice<CryptoProvider, CryptoCodec> choice;
    private CryptoOverhead overhead = CryptoOverhead.NONE;

    private String lastError = "No working crypto provider is installed.";

    /** The errors of the available providers that have rejected the settings. */
    private final IdentityHashMap<CryptoProvider, String> rejections = new IdentityHashMap<>();

    CryptoSlot(CryptoSettings settings, ProviderFailures failures) {
        choice = new CodecChoice<>(failures, this::newCodec);
        this.settings = settings;
    }

    CryptoSettings settings() {
        return settings;
    }

    boolean isReady() {
        return choice.codec() != null;
    }

    /** Returns the error of the last provider that rejected the settings. */
    String lastError() {
        return lastError;
    }

    CryptoOverhead overhead() {
        return overhead;
    }

    boolean encrypt(ByteBuffer plain, int packetBytes, ByteBuffer encrypted) {
        CryptoCodec codec = choice.codec();
        if (codec == null) {
            return false;
        }
        int from = plain.position();
        int to = plain.limit();
        try {
            codec.crypto().sealAll(plain, packetBytes, encrypted);
            return true;
        } catch (Throwable e) {
            plain.limit(to).position(from);
            choice.drop(e);
            return false;
        }
    }

    boolean decrypt(ByteBuffer encrypted, ByteBuffer plain) {
        return choice.decode(encrypted, plain);
    }

    /**
     * Selects the highest-ranked provider of the configured crypto model. If there is none that accepts the settings,
     * uses a provider of another model, because all models have the same wire format. The current provider is kept
     * unless a better one is available.
     */
    @SuppressWarnings("ReferenceEquality") // compares instances
    void useProviders(List<CryptoProvider> providers) {
        rejections.clear();
        List<CryptoProvider> candidates = new ArrayList<>(providers);
        candidates.sort((left, right) -> Boolean.compare(isConfiguredModel(right), isConfiguredModel(left)));
        CryptoProvider before = choice.provider();
        choice.select(candidates);
        CryptoProvider selected = choice.provider();
        CryptoCodec codec = choice.codec();
        if (selected != null && codec != null && selected != before) {
            overhead = codec.overhead();
            LOG.info("crypto: {} is provided by model {}", settings, selected.model());
        }
    }

    boolean isSupportedBy(CryptoProvider candidate) {
        try {
            candidate.newPacketCrypto(settings).close();
            return true;
        } catch (Throwable e) {
            return false; // The provider is not in use, and is reported if it ever fails to take over.
        }
    }

    /** Returns why this slot does not use a provider, or an empty string if it does. */
    @SuppressWarnings("ReferenceEquality") // compares instances
    String reasonUnused(CryptoProvider candidate) {
        if (candidate == choice.provider()) {
            return "";
        }
        if (rejections.containsKey(candidate)) {
            return "it rejected " + settings + ": " + rejections.get(candidate);
        }
        return isConfiguredModel(candidate)
                ? "another provider of this model has a higher service.ranking, or the same and is older"
                : "crypto_model is " + settings.model();
    }

    void close() {
        choice.close();
    }

    private boolean isConfiguredModel(CryptoProvider candidate) {
        return candidate.model().equals(settings.model());
    }

    private @Nullable CryptoCodec newCodec(CryptoProvider candidate) {
        try {
            return new CryptoCodec(candidate.newPacketCrypto(settings));
        } catch (IllegalArgumentException e) {
            lastError = "Crypto model " + candidate.model() + " rejected " + settings + ": " + e.getMessage();
            rejections.put(candidate, String.valueOf(e.getMessage()));
            LOG.error("crypto: {}", lastError);
            return null;
        }
    }
}
