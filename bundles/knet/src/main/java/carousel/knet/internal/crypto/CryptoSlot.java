package carousel.knet.internal.crypto;

import carousel.api.crypto.CryptoProvider;
import carousel.api.crypto.CryptoSettings;
import carousel.api.crypto.PacketCrypto;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One crypto configuration and the provider that currently implements it. */
final class CryptoSlot {
    private static final Logger LOG = LoggerFactory.getLogger("KNET");

    private final CryptoSettings settings;
    private @Nullable CryptoProvider provider;
    private @Nullable PacketCrypto packetCrypto;
    private CryptoOverhead overhead = CryptoOverhead.NONE;
    private boolean isFailureLogged;
    private String lastError = "No crypto provider is installed.";

    /** The errors of the available providers that have rejected the settings. */
    private final IdentityHashMap<CryptoProvider, String> rejections = new IdentityHashMap<>();

    CryptoSlot(CryptoSettings settings) {
        this.settings = settings;
    }

    CryptoSettings settings() {
        return settings;
    }

    boolean isReady() {
        return packetCrypto != null;
    }

    /** Returns the error of the last provider that rejected the settings. */
    String lastError() {
        return lastError;
    }

    CryptoOverhead overhead() {
        return overhead;
    }

    boolean encrypt(ByteBuffer plain, int packetBytes, ByteBuffer encrypted) {
        PacketCrypto crypto = packetCrypto;
        if (crypto == null) {
            return false;
        }
        try {
            crypto.sealAll(plain, packetBytes, encrypted);
            return true;
        } catch (RuntimeException e) {
            if (!isFailureLogged) {
                LOG.error("crypto: Cannot encrypt with {}, so packets are not sent", settings, e);
                isFailureLogged = true;
            }
            return false;
        }
    }

    boolean decrypt(ByteBuffer encrypted, ByteBuffer plain) {
        PacketCrypto crypto = packetCrypto;
        return crypto != null && crypto.open(encrypted, plain);
    }

    /**
     * Selects the highest-ranked provider of the configured crypto model. If there is none that accepts the settings,
     * uses a provider of another model, because all models have the same wire format. The current provider is kept
     * unless a better one is available.
     */
    void useProviders(List<CryptoProvider> providers) {
        rejections.clear();
        List<CryptoProvider> candidates = new ArrayList<>(providers);
        candidates.sort((left, right) -> Boolean.compare(isConfiguredModel(right), isConfiguredModel(left)));
        for (CryptoProvider candidate : candidates) {
            if (candidate == provider || use(candidate)) {
                return;
            }
        }
        close();
    }

    /** Returns why this slot does not use a provider, or an empty string if it does. */
    String reasonUnused(CryptoProvider candidate) {
        if (candidate == provider) {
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
        PacketCrypto crypto = packetCrypto;
        packetCrypto = null;
        provider = null;
        if (crypto != null) {
            crypto.close();
        }
    }

    private boolean isConfiguredModel(CryptoProvider candidate) {
        return candidate.model().equals(settings.model());
    }

    private boolean use(CryptoProvider candidate) {
        try {
            PacketCrypto created = candidate.newPacketCrypto(settings);
            close();
            isFailureLogged = false;
            provider = candidate;
            packetCrypto = created;
            overhead = new CryptoOverhead(created.saltBytes(), created.hashBytes(), created.blockBytes());
            LOG.info("crypto: {} is provided by model {}", settings, candidate.model());
            return true;
        } catch (RuntimeException e) {
            lastError = "Crypto model " + candidate.model() + " rejected " + settings + ": " + e.getMessage();
            rejections.put(candidate, String.valueOf(e.getMessage()));
            LOG.error("crypto: {}", lastError);
            return false;
        }
    }
}
