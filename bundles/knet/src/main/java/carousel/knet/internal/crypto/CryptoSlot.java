package carousel.knet.internal.crypto;

import carousel.api.crypto.CryptoProvider;
import carousel.api.crypto.CryptoSettings;
import carousel.api.crypto.PacketCrypto;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One crypto configuration and whoever carries it out now. */
final class CryptoSlot {
    private static final Logger LOG = LoggerFactory.getLogger("KNET");

    private final CryptoSettings settings;
    private @Nullable CryptoProvider provider;
    private @Nullable PacketCrypto packetCrypto;
    private CryptoOverhead overhead = CryptoOverhead.NONE;
    private boolean isFailureLogged;
    private String lastError = "No provider is there.";

    CryptoSlot(CryptoSettings settings) {
        this.settings = settings;
    }

    CryptoSettings settings() {
        return settings;
    }

    boolean isReady() {
        return packetCrypto != null;
    }

    /** Reason of the last provider that refused the settings. */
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
                LOG.error("crypto: Unable to seal with {}, packets are not sent", settings, e);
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
     * Takes the best provider of the wanted model, or another one that can do the job: models are equivalent on the wire.
     * One that is in use and still the best stays undisturbed.
     */
    void useProviders(List<CryptoProvider> providers) {
        List<CryptoProvider> candidates = new ArrayList<>(providers);
        candidates.sort((left, right) -> Boolean.compare(isConfiguredModel(right), isConfiguredModel(left)));
        for (CryptoProvider candidate : candidates) {
            if (candidate == provider || use(candidate)) {
                return;
            }
        }
        close();
    }

    /** Lets go of the provider. */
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
            LOG.info("crypto: {} is done by model {}", settings, candidate.model());
            return true;
        } catch (RuntimeException e) {
            lastError = "Crypto model " + candidate.model() + " refused " + settings + ": " + e.getMessage();
            LOG.error("crypto: {}", lastError);
            return false;
        }
    }
}
