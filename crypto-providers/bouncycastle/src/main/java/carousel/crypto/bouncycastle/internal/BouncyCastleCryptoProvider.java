package carousel.crypto.bouncycastle.internal;

import carousel.api.crypto.CryptoProvider;
import carousel.api.crypto.CryptoSettings;
import carousel.api.crypto.PacketCrypto;
import carousel.crypto.packet.AesPacketCrypto;
import carousel.crypto.packet.CryptoSuite;
import carousel.crypto.packet.HashPacketCrypto;
import carousel.crypto.packet.SaltSource;
import java.security.SecureRandom;
import java.util.Arrays;
import org.bouncycastle.crypto.CryptoServicesRegistrar;
import org.bouncycastle.crypto.NativeServices;
import org.osgi.annotation.bundle.Capability;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements {@code crypto_model: nss} with Bouncy Castle. All crypto models have the same wire format. */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        immediate = true,
        property = "service.ranking:Integer=-1") // below the providers on libcrypto
@Capability(namespace = CryptoProvider.NAMESPACE, attribute = "model=nss")
public final class BouncyCastleCryptoProvider implements CryptoProvider {
    private static final Logger LOG = LoggerFactory.getLogger("KNET");

    private final SecureRandom random = new SecureRandom();

    private final boolean hasNativeCode = CryptoServicesRegistrar.hasEnabledService(NativeServices.AES_CBC);
    private volatile boolean isSlowCodeLogged;

    @Activate
    void activate() {
        random.nextLong(); // opens the random device now, so that the event loop need not
        LOG.debug("crypto: Bouncy Castle's native code is {}", CryptoServicesRegistrar.nativeStatus());
    }

    @Override
    public String model() {
        return "nss";
    }

    @Override
    public PacketCrypto newPacketCrypto(CryptoSettings settings) {
        CryptoSuite suite = CryptoSuite.of(settings);
        // The message is misleading while another provider encrypts, so it waits for the first use.
        if (!isSlowCodeLogged && !hasNativeCode) {
            isSlowCodeLogged = true;
            LOG.info(
                    "crypto model nss uses slower Java code instead of Bouncy Castle's native code: {}",
                    CryptoServicesRegistrar.nativeStatus());
        }
        byte[] key = settings.key();
        try {
            BouncyCastleHmac hmac = new BouncyCastleHmac(suite.hash(), key);
            return suite.aesKeyBytes() == 0
                    ? new HashPacketCrypto(hmac)
                    : new AesPacketCrypto(
                            new BouncyCastleCbcCipher(key, suite.aesKeyBytes()), hmac, new SaltSource(random));
        } finally {
            Arrays.fill(key, (byte) 0);
        }
    }
}
