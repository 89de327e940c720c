package carousel.crypto.jce.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.crypto.CryptoProvider;
import carousel.api.crypto.CryptoSettings;
import carousel.api.crypto.PacketCrypto;
import carousel.itest.crypto.CryptoProviderContract;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class JceProviderTest extends CryptoProviderContract {
    JceProviderTest() {
        super(new JceProvider());
    }

    @Test
    void providesModelOpenssl() {
        assertEquals("openssl", new JceProvider().model());
    }

    @Test
    void gcryptIsCompatibleWithOpenssl() {
        CryptoProvider gcrypt = new GcryptProvider();
        assertEquals("gcrypt", gcrypt.model());
        CryptoSettings settings = new CryptoSettings("gcrypt", "aes256", "sha256", new byte[128]);
        ByteBuffer message = ByteBuffer.wrap(new byte[] {1, 2, 3});
        ByteBuffer packet = ByteBuffer.allocate(128);
        ByteBuffer decrypted = ByteBuffer.allocate(128);
        try (PacketCrypto sender = gcrypt.newPacketCrypto(settings);
                PacketCrypto receiver = new JceProvider().newPacketCrypto(settings)) {
            sender.seal(message.duplicate(), packet);
            assertTrue(receiver.open(packet.flip(), decrypted));
        }
        assertEquals(message, decrypted.flip());
    }
}
