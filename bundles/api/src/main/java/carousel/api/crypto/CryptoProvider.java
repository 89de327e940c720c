package carousel.api.crypto;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * Implements a crypto model for knet. Register it as a service; the node looks it up by model name. All models have the
 * same wire format. The bundle provides the capability {@code carousel.crypto;model=NAME}.
 *
 * <p>The node never falls back to unencrypted traffic. While no provider of the configured model is registered, its
 * links are down.
 *
 * <p>The node calls the provider on the event loop, so its methods must not block.
 */
@ConsumerType
public interface CryptoProvider {
    /** The namespace of the bundle capability. */
    String NAMESPACE = "carousel.crypto";

    /** Returns the value of {@code crypto_model} that selects this model: openssl, nss or gcrypt. */
    String model();

    /**
     * Creates an object that encrypts and decrypts packets with these settings. The caller closes it.
     *
     * @throws IllegalArgumentException if the provider does not support the cipher or the hash. The message names the
     *     algorithm and never contains the key
     */
    PacketCrypto newPacketCrypto(CryptoSettings settings);
}
