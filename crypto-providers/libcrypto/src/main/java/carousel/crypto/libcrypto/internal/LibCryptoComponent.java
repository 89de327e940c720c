package carousel.crypto.libcrypto.internal;

import carousel.api.crypto.CryptoProvider;
import carousel.api.crypto.CryptoSettings;
import carousel.api.crypto.PacketCrypto;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers a provider for each crypto model if the system has a usable libcrypto. They outrank the providers in Java,
 * which take over otherwise. The bundle declares no {@code carousel.crypto} capability, because the resolver would
 * then omit those providers from a distribution.
 */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        immediate = true,
        service = {})
public final class LibCryptoComponent {
    private static final Logger LOG = LoggerFactory.getLogger("KNET");
    private static final List<String> MODELS = List.of("nss", "openssl", "gcrypt");

    private final List<ServiceRegistration<CryptoProvider>> registrations = new ArrayList<>();

    @Activate
    public LibCryptoComponent(BundleContext context) {
        for (CryptoProvider provider : providers(LibCrypto.LIBRARY)) {
            registrations.add(context.registerService(CryptoProvider.class, provider, null));
        }
    }

    @Deactivate
    void deactivate() {
        registrations.forEach(ServiceRegistration::unregister);
    }

    /** Returns the providers. If the library is not usable, logs the reason and returns none. */
    static List<CryptoProvider> providers(String library) {
        try {
            LibCrypto.load(library);
            SecureRandom random = new SecureRandom();
            List<CryptoProvider> providers = new ArrayList<>();
            for (String model : MODELS) {
                providers.add(new LibCryptoProvider(model, random));
            }
            testRoundTrip(providers.get(0));
            return List.copyOf(providers);
        } catch (LinkageError | IllegalArgumentException | IllegalStateException e) {
            LOG.info(
                    "crypto: {} is not usable, so the providers in Java encrypt the packets. They need more CPU time"
                            + " in the node's first minutes. Cause: {}",
                    library,
                    String.join(" ", e.toString().lines().limit(2).toList()));
            return List.of();
        }
    }

    /** The first use also reads OpenSSL's configuration and opens the random device, which the event loop must not do. */
    private static void testRoundTrip(CryptoProvider provider) {
        byte[] key = new byte[CryptoSettings.MIN_KEY_BYTES];
        ByteBuffer message = ByteBuffer.wrap(new byte[] {1, 2, 3});
        try (PacketCrypto crypto =
                provider.newPacketCrypto(new CryptoSettings(provider.model(), "aes256", "sha256", key))) {
            ByteBuffer packet = ByteBuffer.allocate(crypto.sealedBytes(message.remaining()));
            ByteBuffer decrypted = ByteBuffer.allocate(message.remaining());
            crypto.seal(message, packet);
            if (!crypto.open(packet.flip(), decrypted) || !decrypted.flip().equals(message)) {
                throw new IllegalStateException("The library cannot decrypt its own packet.");
            }
        }
    }
}
