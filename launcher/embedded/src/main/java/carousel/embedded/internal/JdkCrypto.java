package carousel.embedded.internal;

import carousel.api.crypto.CryptoProvider;
import carousel.api.crypto.CryptoSettings;
import carousel.api.crypto.PacketCrypto;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.osgi.util.tracker.ServiceTracker;

/**
 * Provides the default crypto model, {@code nss}, by delegating to the JDK-based {@code openssl} provider. Both models
 * have the same wire format. The distributions' {@code nss} bundle is not used, because it contains Bouncy Castle
 * classes that could conflict with the application's own copy.
 */
public final class JdkCrypto extends ServiceTracker<CryptoProvider, ServiceRegistration<CryptoProvider>> {
    private static final String DELEGATE_MODEL = "openssl";
    private static final String ALIAS_MODEL = "nss";

    public JdkCrypto(BundleContext context) {
        super(context, CryptoProvider.class, null);
    }

    @Override
    public @Nullable ServiceRegistration<CryptoProvider> addingService(ServiceReference<CryptoProvider> reference) {
        CryptoProvider provider = context.getService(reference);
        return provider == null || !provider.model().equals(DELEGATE_MODEL)
                ? null
                : context.registerService(CryptoProvider.class, new AliasProvider(provider), null);
    }

    @Override
    public void removedService(
            ServiceReference<CryptoProvider> reference, ServiceRegistration<CryptoProvider> registration) {
        try {
            registration.unregister();
        } catch (IllegalStateException e) {
            // The framework has stopped and has already unregistered all services.
        }
    }

    private record AliasProvider(CryptoProvider provider) implements CryptoProvider {
        @Override
        public String model() {
            return ALIAS_MODEL;
        }

        @Override
        public PacketCrypto newPacketCrypto(CryptoSettings settings) {
            return provider.newPacketCrypto(settings);
        }
    }
}
