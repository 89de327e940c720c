package carousel.itest.fuzz;

import carousel.api.crypto.CryptoProvider;
import carousel.api.crypto.CryptoSettings;
import carousel.api.crypto.PacketCrypto;
import carousel.itest.verify.network.Providers;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Fuzzes decryption for every crypto model, cipher and hash. Three bytes select the configuration, the operation and
 * the position to corrupt. The rest is the packet, used as ciphertext or plaintext.
 */
public final class CryptoTarget {
    private static final String[] CIPHERS = {"none", "aes128", "aes192", "aes256"};
    private static final String[] HASHES = {"md5", "sha1", "sha256", "sha384", "sha512"};
    private static final int MAX_OVERHEAD_BYTES = 128;
    private static final List<PacketCrypto> CRYPTOS = cryptos();

    private CryptoTarget() {}

    private static List<PacketCrypto> cryptos() {
        List<PacketCrypto> cryptos = new ArrayList<>();
        for (CryptoProvider provider : new Providers().cryptos()) {
            for (String cipher : CIPHERS) {
                for (String hash : HASHES) {
                    cryptos.add(
                            provider.newPacketCrypto(new CryptoSettings(provider.model(), cipher, hash, Keys.key(3))));
                }
            }
        }
        return cryptos;
    }

    /** Called by the fuzzer. */
    public static void fuzzerTestOneInput(byte[] bytes) {
        Input input = new Input(bytes);
        PacketCrypto crypto = CRYPTOS.get(input.nextByte() % CRYPTOS.size());
        int description = input.nextByte();
        int position = input.nextByte();
        byte[] packet = input.rest();
        if (description % 4 == 0) {
            // The fuzzer cannot guess a valid HMAC.
            expect(crypto, packet, false, packet.length);
            return;
        }
        if (packet.length == 0) {
            return;
        }
        ByteBuffer sealed = ByteBuffer.allocate(packet.length + MAX_OVERHEAD_BYTES);
        crypto.seal(ByteBuffer.wrap(packet), sealed);
        byte[] wire = Arrays.copyOf(sealed.array(), sealed.position());
        Violation.require(
                wire.length == crypto.sealedBytes(packet.length), "the encrypted length differs from sealedBytes");
        switch (description % 4) {
            case 1 -> {
                byte[] plain = expect(crypto, wire, true, packet.length);
                Violation.require(Arrays.equals(packet, plain), "decryption does not restore the packet");
            }
            case 2 -> {
                wire[position * wire.length / 256] ^= (byte) (1 << (description >> 5));
                expect(crypto, wire, false, packet.length);
            }
            // The output buffer is too small, or the packet is truncated.
            default -> {
                expect(crypto, wire, false, packet.length - 1);
                expect(crypto, Arrays.copyOf(wire, position * wire.length / 256), false, packet.length);
            }
        }
    }

    private static byte[] expect(PacketCrypto crypto, byte[] wire, boolean isAuthentic, int capacityBytes) {
        ByteBuffer sealed = ByteBuffer.wrap(wire);
        ByteBuffer plain = ByteBuffer.allocate(capacityBytes);
        boolean isDecrypted = crypto.open(sealed, plain);
        Violation.require(
                isDecrypted == isAuthentic,
                isDecrypted ? "a forged packet is accepted" : "an authentic packet is rejected");
        Violation.require(
                sealed.position() == 0 && sealed.limit() == wire.length,
                "decryption changed the position or limit of its input buffer");
        Violation.require(
                isDecrypted || plain.position() == 0, "a rejected packet changed the position of the output buffer");
        return Arrays.copyOf(plain.array(), plain.position());
    }
}
