package carousel.crypto.jce.internal;

import carousel.api.crypto.CryptoProvider;
import carousel.api.crypto.CryptoSettings;
import carousel.api.crypto.PacketCrypto;
import org.osgi.annotation.bundle.Capability;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;

/** The model {@code gcrypt}. Its packets are the same as those of {@code openssl}, so it uses the same code. */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        immediate = true,
        property = "service.ranking:Integer=-1") // below the providers on libcrypto
@Capability(namespace = CryptoProvider.NAMESPACE, attribute = "model=gcrypt")
public final class GcryptProvider implements CryptoProvider {
    private final JceProvider jce = new JceProvider();

    @Override
    public String model() {
        return "gcrypt";
    }

    @Override
    public PacketCrypto newPacketCrypto(CryptoSettings settings) {
        return jce.newPacketCrypto(settings);
    }
}
