package carousel.crypto.packet;

import carousel.api.crypto.PacketCrypto;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Encrypts packets with AES-CBC and then authenticates them with an HMAC. Not thread-safe.
 *
 * <p>The salt is knet's initialisation vector (IV). To avoid initialising the cipher for each packet, a block from
 * {@link SaltSource} is prepended and the whole is encrypted with a zero IV. The first ciphertext block is then the
 * salt, because CBC uses it as the IV of the following blocks. Decryption likewise treats the salt as the first block
 * and discards its plaintext.
 *
 * <p>This class adds and checks the padding itself, because libraries allocate a copy of each packet to do so.
 */
public final class AesPacketCrypto implements PacketCrypto {
    private static final int BLOCK_BYTES = CbcCipher.BLOCK_BYTES;

    private final CbcCipher cipher;
    private final Authenticator authenticator;
    private final SaltSource salts;
    private final WorkBuffer plaintext = new WorkBuffer();
    private final WorkBuffer ciphertext = new WorkBuffer();
    private boolean closed;

    /** Creates an instance that owns its arguments and wipes them when it is closed. */
    public AesPacketCrypto(CbcCipher cipher, PacketHmac hmac, SaltSource salts) {
        this.cipher = cipher;
        this.authenticator = new Authenticator(hmac);
        this.salts = salts;
    }

    @Override
    public int hashBytes() {
        return authenticator.hashBytes();
    }

    @Override
    public int saltBytes() {
        return SaltSource.SALT_BYTES;
    }

    @Override
    public int blockBytes() {
        return BLOCK_BYTES;
    }

    @Override
    public void seal(ByteBuffer plain, ByteBuffer sealed) {
        seal(plain, plain.position(), plain.remaining(), 1, sealed);
    }

    @Override
    public void sealAll(ByteBuffer plain, int packetBytes, ByteBuffer sealed) {
        int restBytes = plain.remaining() % packetBytes;
        seal(plain, plain.position(), packetBytes, plain.remaining() / packetBytes, sealed);
        if (restBytes > 0) {
            seal(plain, plain.limit() - restBytes, restBytes, 1, sealed);
        }
    }

    /**
     * Encrypts and authenticates several packets of equal length. The temporary arrays hold them in the same layout as
     * on the wire.
     */
    private void seal(ByteBuffer plain, int firstAt, int plainBytes, int packets, ByteBuffer sealed) {
        if (closed) {
            throw new IllegalStateException("This crypto configuration is closed.");
        }
        int sealedBytes = sealedBytes(plainBytes);
        int signedBytes = sealedBytes - authenticator.hashBytes();
        int padding = signedBytes - SaltSource.SALT_BYTES - plainBytes;
        byte[] in = plaintext.ofAtLeast(packets * sealedBytes);
        byte[] out = ciphertext.ofAtLeast(packets * sealedBytes);
        for (int i = 0; i < packets; i++) {
            int at = i * sealedBytes;
            salts.next(in, at);
            plain.get(firstAt + i * plainBytes, in, at + SaltSource.SALT_BYTES, plainBytes);
            Arrays.fill(in, at + signedBytes - padding, at + signedBytes, (byte) padding);
        }
        cipher.encrypt(in, out, signedBytes, sealedBytes, packets);
        for (int i = 0; i < packets; i++) {
            authenticator.append(out, i * sealedBytes, signedBytes);
        }
        sealed.put(out, 0, packets * sealedBytes);
    }

    @Override
    public boolean open(ByteBuffer sealed, ByteBuffer plain) {
        int sealedBytes = sealed.remaining();
        int signedBytes = sealedBytes - authenticator.hashBytes();
        if (closed || signedBytes < SaltSource.SALT_BYTES + BLOCK_BYTES || signedBytes % BLOCK_BYTES != 0) {
            return false;
        }
        byte[] in = ciphertext.ofAtLeast(sealedBytes);
        byte[] out = plaintext.ofAtLeast(signedBytes);
        sealed.get(sealed.position(), in, 0, sealedBytes);
        if (!authenticator.verify(in, signedBytes)) {
            return false;
        }
        cipher.decrypt(in, out, signedBytes);
        int plainBytes = signedBytes - SaltSource.SALT_BYTES - paddingBytes(out, signedBytes);
        if (plainBytes == signedBytes - SaltSource.SALT_BYTES || plainBytes > plain.remaining()) {
            return false;
        }
        plain.put(out, SaltSource.SALT_BYTES, plainBytes);
        return true;
    }

    @Override
    public void close() {
        closed = true;
        plaintext.wipe();
        ciphertext.wipe();
        salts.wipe();
        authenticator.wipe();
        cipher.wipe();
    }

    /**
     * Returns the length of the PKCS#7 padding, or 0 if it is malformed. The packet has already been authenticated, so
     * the timing of this check gives an attacker no information.
     */
    private static int paddingBytes(byte[] bytes, int lengthBytes) {
        int padding = bytes[lengthBytes - 1];
        if (padding < 1 || padding > BLOCK_BYTES) {
            return 0;
        }
        for (int index = lengthBytes - padding; index < lengthBytes; index++) {
            if (bytes[index] != padding) {
                return 0;
            }
        }
        return padding;
    }
}
