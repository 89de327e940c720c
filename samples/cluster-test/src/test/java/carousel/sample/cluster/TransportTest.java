package carousel.sample.cluster;

import carousel.itest.support.TransportContract;
import carousel.sample.transport.tcp.TcpTransport;
import org.junit.jupiter.api.Timeout;

/** Shows how to check a custom transport against the contract that a node relies on. */
@Timeout(60)
class TransportTest extends TransportContract {
    TransportTest() {
        super(new TcpTransport());
    }
}
