package carousel.knet.internal.endpoint;

import carousel.api.transport.TransportLink;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/** Passes the failures of a transport's link to a handler, so that they do not affect the other links. */
record GuardedLink(TransportLink target, InetSocketAddress remoteAddress, Consumer<Throwable> onFailure)
        implements TransportLink {
    @Override
    public boolean isConnected() {
        try {
            return target.isConnected();
        } catch (Throwable e) {
            onFailure.accept(e);
            return false;
        }
    }

    @Override
    public void send(ByteBuffer packets, int packetSizeBytes) {
        try {
            target.send(packets, packetSizeBytes);
        } catch (Throwable e) {
            onFailure.accept(e);
        }
    }

    @Override
    public long lostPackets() {
        try {
            return target.lostPackets();
        } catch (Throwable e) {
            onFailure.accept(e);
            return 0;
        }
    }

    @Override
    public long retriedPackets() {
        try {
            return target.retriedPackets();
        } catch (Throwable e) {
            onFailure.accept(e);
            return 0;
        }
    }

    @Override
    public void reconnect() {
        try {
            target.reconnect();
        } catch (Throwable e) {
            onFailure.accept(e);
        }
    }

    @Override
    public void close() {
        try {
            target.close();
        } catch (Throwable e) {
            onFailure.accept(e);
        }
    }
}
