package carousel.knet.internal.crypto;

import carousel.api.crypto.PacketCrypto;
import carousel.knet.internal.provider.Codec;
import java.nio.ByteBuffer;

/** A provider's implementation of one crypto configuration. */
record CryptoCodec(PacketCrypto crypto, CryptoOverhead overhead) implements Codec {
    private static final int FRAGMENT_BYTES = 1400;

    CryptoCodec(PacketCrypto crypto) {
        this(crypto, new CryptoOverhead(crypto.saltBytes(), crypto.hashBytes(), crypto.blockBytes()));
    }

    @Override
    public boolean decode(ByteBuffer source, ByteBuffer target) {
        return crypto.open(source, target);
    }

    /** Also requires the declared lengths, by which fragments are split, and that the reader detects a changed bit. */
    @Override
    public boolean isReadBy(Codec reader, ByteBuffer message) {
        int packetBytes = overhead.encryptedBytes(FRAGMENT_BYTES);
        ByteBuffer packets = ByteBuffer.allocateDirect((message.remaining() / FRAGMENT_BYTES + 1) * packetBytes);
        ByteBuffer plain = ByteBuffer.allocateDirect(packets.capacity());
        crypto.sealAll(message.duplicate(), FRAGMENT_BYTES, packets);
        int end = packets.position();
        for (int at = 0; at < end; at += packetBytes) {
            if (!reader.decode(packets.limit(Math.min(end, at + packetBytes)).position(at), plain)) {
                return false;
            }
        }
        packets.position(0).limit(Math.min(end, packetBytes));
        return plain.flip().equals(message) && !acceptsForgery(reader, packets, plain.clear());
    }

    private static boolean acceptsForgery(Codec reader, ByteBuffer packet, ByteBuffer plain) {
        try {
            return reader.decode(packet.put(0, (byte) (packet.get(0) ^ 1)), plain);
        } catch (Throwable e) {
            return false; // A provider is never dropped for how it rejects a damaged packet.
        }
    }

    @Override
    public void close() {
        crypto.close();
    }
}
