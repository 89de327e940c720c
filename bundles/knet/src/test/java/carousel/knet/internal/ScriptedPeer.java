package carousel.knet.internal;

import carousel.api.transport.TransportEndpoint;
import carousel.api.transport.TransportLink;
import carousel.api.transport.TransportListener;
import carousel.api.transport.TransportSettings;
import carousel.itest.doubles.VirtualClock;
import carousel.itest.doubles.VirtualLoop;
import carousel.itest.doubles.VirtualNetwork;
import carousel.knet.internal.wire.Header;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;

/** A peer that answers pings and sends the packets that a test gives it. */
final class ScriptedPeer implements TransportListener {
    private final int id;
    private final TransportEndpoint endpoint;
    private final TransportLink link;
    private int answers = Integer.MAX_VALUE;
    int pings;
    int pongs;

    ScriptedPeer(VirtualClock clock, VirtualNetwork network, int id, int target) throws IOException {
        this.id = id;
        endpoint = network.provider("udp")
                .open(new VirtualLoop(clock), TestNode.address(id, 0), TransportSettings.DEFAULT, this);
        link = endpoint.connect(TestNode.address(target, 0));
    }

    void setAnswers(boolean answers) {
        this.answers = answers ? Integer.MAX_VALUE : 0;
    }

    /** Answers only this many more pings. */
    void answerNext(int count) {
        answers = count;
    }

    void send(byte[] packet) {
        link.send(ByteBuffer.wrap(packet), packet.length);
    }

    @Override
    public void received(ByteBuffer packet, InetSocketAddress source) {
        if (Header.type(packet, packet.position()) != Header.TYPE_PING) {
            return;
        }
        pings++;
        if (answers > 0) {
            answers--;
            Header.convertToResponse(packet, packet.position(), Header.TYPE_PONG, id);
            link.send(packet, packet.remaining());
            pongs++;
        }
    }

    @Override
    public void packetTooLong(TransportLink failedLink, int packetSizeBytes, int pathMtuBytes) {}

    @Override
    public void unreachable(TransportLink failedLink, String reason) {}
}
