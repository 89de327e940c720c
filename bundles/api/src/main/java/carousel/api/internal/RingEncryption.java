package carousel.api.internal;

import carousel.api.config.ClusterConfiguration;
import carousel.api.crypto.CryptoSettings;

/** Tells whether a configuration encrypts the ring's traffic. */
public final class RingEncryption {
    /** The remedy for an unencrypted ring, as the end of a sentence. */
    public static final String REMEDY =
            "set crypto_cipher and crypto_hash in the section totem (docs/operating/encryption.md)";

    private static final String NONE = "none";

    private RingEncryption() {}

    /** Returns whether all traffic is encrypted, by a cipher or because every link uses TLS. A hash is not enough. */
    public static boolean isOn(ClusterConfiguration configuration) {
        CryptoSettings crypto = configuration.knet().crypto();
        return (crypto != null && !crypto.cipher().equals(NONE))
                || (configuration.hasTlsLink()
                        && configuration.interfaces().values().stream()
                                .allMatch(link -> link.transport().equals("tls")));
    }

    /** Returns whether traffic is unencrypted although the file does not say {@code crypto_cipher: none}. */
    public static boolean isOffByOmission(ClusterConfiguration configuration) {
        return !isOn(configuration) && !NONE.equals(configuration.keys().get("totem.crypto_cipher"));
    }
}
