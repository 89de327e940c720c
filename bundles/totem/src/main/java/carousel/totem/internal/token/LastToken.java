package carousel.totem.internal.token;

import carousel.api.internal.totem.TotemNetwork;
import carousel.totem.internal.wire.Header;
import carousel.totem.internal.wire.OrfToken;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** The most recent token or commit token and its location. It is kept for retransmission (rules K-5, T-14). */
public final class LastToken {
    private final TotemNetwork network;
    private ByteBuffer bytes = allocate(OrfToken.MAX_LENGTH);
    private int length;
    private int target;
    private TokenLocation location = TokenLocation.AWAY;

    public LastToken(TotemNetwork network) {
        this.network = network;
    }

    private static ByteBuffer allocate(int capacity) {
        return ByteBuffer.allocateDirect(capacity).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Starts a new token of this length, filled with zeros. */
    public ByteBuffer begin(int tokenLength) {
        if (bytes.capacity() < tokenLength) {
            bytes = allocate(tokenLength);
        }
        bytes.clear();
        for (int i = 0; i < tokenLength; i++) {
            bytes.put(i, (byte) 0);
        }
        length = tokenLength;
        location = TokenLocation.VISITING;
        return bytes;
    }

    /** Starts a new token as a copy of the received one. */
    public ByteBuffer begin(ByteBuffer received, int at, int tokenLength) {
        if (bytes.capacity() < tokenLength) {
            bytes = allocate(Math.max(tokenLength, OrfToken.MAX_LENGTH));
        }
        bytes.clear().put(0, received, at, tokenLength);
        length = tokenLength;
        location = TokenLocation.VISITING;
        return bytes;
    }

    ByteBuffer bytes() {
        return bytes;
    }

    /** Completes the token for sending by setting its length, sender and target. */
    public void finish(int tokenLength, int nodeId, int targetNodeId) {
        length = tokenLength;
        target = targetNodeId;
        Header.nodeId(bytes, 0, nodeId);
        Header.target(bytes, 0, targetNodeId);
    }

    TokenLocation location() {
        return location;
    }

    void moveTo(TokenLocation next) {
        location = next;
    }

    public void send() {
        location = location.afterSending();
        network.unicast(target, bytes.limit(length).position(0));
        bytes.clear();
    }
}
