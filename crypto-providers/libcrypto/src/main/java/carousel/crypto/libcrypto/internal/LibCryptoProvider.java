package carousel.crypto.libcrypto.internal;

import carousel.api.crypto.CryptoProvider;
import carousel.api.crypto.CryptoSettings;
import carousel.api.crypto.PacketCrypto;
import carousel.crypto.packet.CryptoSuite;
import java.security.SecureRandom;
import java.util.Arrays;

/**
 * Implements a crypto model with libcrypto. Unlike the JDK's ciphers, it is fast before the JIT compiler has optimised
 * anything.
 */
final class LibCryptoProvider implements CryptoProvider {
    private final String model;
    private final SecureRandom random;

    /** The library must have been loaded. */
    LibCryptoProvider(String model, SecureRandom random) {
        this.model = model;
        this.random = random;
    }

    @Override
    public String model() {
        return model;
    }

    @Override
    public PacketCrypto newPacketCrypto(CryptoSettings settings) {
        CryptoSuite suite = CryptoSuite.of(settings);
        byte[] key = settings.key();
        try {
            return new NativePacketCrypto(suite, key, random, new NativeBuffer());
        } finally {
            Arrays.fill(key, (byte) 0);
        }
    }
}
