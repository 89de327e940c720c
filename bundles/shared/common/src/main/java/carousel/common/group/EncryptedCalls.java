package carousel.common.group;

import carousel.api.cpg.GroupMember;
import carousel.common.crypto.AesGcm;
import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.spec.X509EncodedKeySpec;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import javax.crypto.KeyAgreement;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts calls in a {@link PeerGroup} that has no key, so that only the caller and its receiver can read them. The
 * caller first fetches the receiver's public key, and X25519 then gives both the key of this one call. No configured
 * key takes part, so calls also work in an unencrypted ring and during a change of the cluster key. Thread-safe.
 */
public final class EncryptedCalls {
    private static final byte TAG = 0;
    private static final String ALGORITHM = "X25519";
    private static final byte[] REQUEST = {1};
    private static final byte[] REPLY = {2};

    private final PeerGroup group;

    /** Created at the first request, because loading the algorithms would slow down every start. Guarded by this. */
    private @Nullable KeyPair receiverKeys;

    public EncryptedCalls(PeerGroup group) {
        this.group = group;
    }

    /** Sends a request and waits for its result. The timeout covers both round trips. */
    public PeerReply call(GroupMember receiver, ByteBuffer request, Duration timeout) throws InterruptedException {
        long beginNanos = System.nanoTime();
        PeerReply publicKey = exchange(receiver, new Encoder().putByte(TAG), timeout);
        if (!publicKey.isDone()) {
            return publicKey;
        }
        try {
            KeyPair own = newKeyPair();
            AesGcm cipher = agree(own, PeerGroup.array(publicKey.content()));
            Encoder encrypted = new Encoder()
                    .putByte(TAG)
                    .putBytes(own.getPublic().getEncoded())
                    .putBytes(cipher.encrypt(PeerGroup.array(request), REQUEST));
            PeerReply reply = exchange(receiver, encrypted, timeout.minusNanos(System.nanoTime() - beginNanos));
            if (reply.outcome() == PeerReply.Outcome.TIMED_OUT) {
                return PeerReply.timedOut(timeout);
            }
            return reply.isDone()
                    ? PeerReply.read(new Decoder(decrypt(cipher, PeerGroup.array(reply.content()), REPLY)))
                    : reply;
        } catch (GeneralSecurityException | BufferUnderflowException e) {
            return PeerReply.failed("Cannot decrypt the node's response: " + e);
        }
    }

    private PeerReply exchange(GroupMember receiver, Encoder request, Duration timeout) throws InterruptedException {
        return Objects.requireNonNull(
                group.call(List.of(receiver), request.toBuffer()).await(timeout).get(receiver));
    }

    /** Returns whether a request is for {@link #respond}. The group's other requests must not begin with 0. */
    public static boolean isCall(ByteBuffer request) {
        return request.hasRemaining() && request.get(request.position()) == TAG;
    }

    /**
     * Returns the reply to a request for which {@link #isCall} holds.
     *
     * @param handler computes the reply to the decrypted request. Its error messages are encrypted too
     */
    public PeerReply respond(ByteBuffer message, Function<ByteBuffer, PeerReply> handler) {
        AesGcm cipher;
        byte[] request;
        try {
            Decoder in = new Decoder(message);
            var _ = in.getByte();
            if (!in.hasRemaining()) {
                return PeerReply.of(ByteBuffer.wrap(receiverKeys().getPublic().getEncoded()));
            }
            cipher = agree(receiverKeys(), in.getBytes());
            request = decrypt(cipher, in.getBytes(), REQUEST);
        } catch (GeneralSecurityException | BufferUnderflowException e) {
            return PeerReply.failed("The node cannot decrypt the request; try again.");
        }
        Encoder reply = handler.apply(ByteBuffer.wrap(request)).write(new Encoder());
        return PeerReply.of(ByteBuffer.wrap(cipher.encrypt(reply.toArray(), REPLY)));
    }

    private synchronized KeyPair receiverKeys() throws GeneralSecurityException {
        if (receiverKeys == null) {
            receiverKeys = newKeyPair();
        }
        return receiverKeys;
    }

    private static KeyPair newKeyPair() throws GeneralSecurityException {
        return KeyPairGenerator.getInstance(ALGORITHM).generateKeyPair();
    }

    private static AesGcm agree(KeyPair own, byte[] otherPublicKey) throws GeneralSecurityException {
        KeyAgreement agreement = KeyAgreement.getInstance(ALGORITHM);
        agreement.init(own.getPrivate());
        agreement.doPhase(
                KeyFactory.getInstance(ALGORITHM).generatePublic(new X509EncodedKeySpec(otherPublicKey)), true);
        return new AesGcm(agreement.generateSecret(), "carousel.call 1");
    }

    private static byte[] decrypt(AesGcm cipher, byte[] encrypted, byte[] direction) throws GeneralSecurityException {
        byte[] message = cipher.decrypt(encrypted, direction);
        if (message == null) {
            throw new GeneralSecurityException("the message was not encrypted for this call");
        }
        return message;
    }
}
