package carousel.transport.tcp.internal;

import carousel.itest.support.TransportContract;
import carousel.loop.internal.NodeEventLoop;
import org.junit.jupiter.api.Timeout;

/** Tests the NIO fallback for systems on which Netty has no native code. */
@Timeout(60)
class NioTransportTest extends TransportContract {
    NioTransportTest() {
        super(new TcpTransportProvider(), NodeEventLoop.onNio());
    }
}
