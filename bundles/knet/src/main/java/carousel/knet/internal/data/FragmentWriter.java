package carousel.knet.internal.data;

import carousel.knet.internal.crypto.CryptoSlots;
import carousel.knet.internal.wire.Data;
import carousel.knet.internal.wire.Relay;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Fragments a message into consecutive packets in one direct buffer and encrypts them if configured (knet-wire 2.5).
 * All packets except the last have the same length, so a transport can send them in one segmented call.
 */
public final class FragmentWriter {
    private static final int INITIAL_CAPACITY = 2048;

    private final int nodeId;
    private final CryptoSlots crypto;
    private ByteBuffer packets = ByteBuffer.allocateDirect(INITIAL_CAPACITY);
    private ByteBuffer plain = ByteBuffer.allocate(0);
    private int relayTargetId;
    private int packetCount;
    private int packetSizeBytes;

    public FragmentWriter(int nodeId, CryptoSlots crypto) {
        this.nodeId = nodeId;
        this.crypto = crypto;
    }

    /** Prefixes all further packets with a relay header that names this host as the target (knet-connectivity 2.2). */
    void relayTo(int hostId) {
        relayTargetId = hostId;
    }

    /**
     * Writes the packets of one message.
     *
     * @param payload the message between position and limit, possibly compressed; it is not modified
     * @param dataMtuBytes the maximum payload per packet
     * @return false if encryption failed, in which case nothing may be sent
     */
    public boolean write(
            ByteBuffer payload, int sequence, int compressModel, boolean broadcast, int channel, int dataMtuBytes) {
        int length = payload.remaining();
        int count = (length + dataMtuBytes - 1) / dataMtuBytes;
        if (count > Data.MAX_FRAGMENTS) {
            throw new IllegalStateException("Cannot send a message: with a data MTU of " + dataMtuBytes + " it"
                    + " needs " + count
                    + " fragments, but the limit is " + Data.MAX_FRAGMENTS + ". Raise totem.knet_mtu.");
        }
        boolean isEncrypted = crypto.encryptsOutgoing();
        int prefixBytes = relayTargetId == 0 ? 0 : Relay.HEADER_BYTES;
        int plainSize = prefixBytes + Data.HEADER_BYTES + Math.min(length, dataMtuBytes);
        packetCount = count;
        packetSizeBytes = isEncrypted ? crypto.overhead().encryptedBytes(plainSize) : plainSize;
        reserve(count * packetSizeBytes, isEncrypted ? count * plainSize : 0);
        ByteBuffer target = (isEncrypted ? plain : packets).clear().order(ByteOrder.BIG_ENDIAN);
        for (int i = 0; i < count; i++) {
            int start = i * dataMtuBytes;
            int size = Math.min(dataMtuBytes, length - start);
            int at = i * plainSize + prefixBytes;
            if (prefixBytes != 0) {
                Relay.put(target, at - prefixBytes, nodeId, relayTargetId);
            }
            Data.put(target, at, nodeId, sequence, compressModel, broadcast, count, count == 1 ? 0 : i + 1, channel);
            target.put(at + Data.HEADER_BYTES, payload, payload.position() + start, size);
        }
        target.limit(count * (prefixBytes + Data.HEADER_BYTES) + length);
        if (!isEncrypted) {
            return true;
        }
        boolean isDone = crypto.encrypt(plain, plainSize, packets.clear());
        packets.flip();
        return isDone;
    }

    /** Returns the packets of the last message, between position and limit. */
    public ByteBuffer packets() {
        return packets;
    }

    int packetCount() {
        return packetCount;
    }

    /** Returns the length of each packet. The last one may be shorter. */
    public int packetSizeBytes() {
        return packetSizeBytes;
    }

    private void reserve(int packetsBytes, int plainBytes) {
        if (packets.capacity() < packetsBytes) {
            packets = ByteBuffer.allocateDirect(Integer.highestOneBit(packetsBytes - 1) * 2);
        }
        if (plain.capacity() < plainBytes) {
            plain = ByteBuffer.allocate(Integer.highestOneBit(plainBytes) * 2);
        }
    }
}
