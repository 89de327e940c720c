package carousel.os.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import carousel.api.internal.SocketMarks;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LibCSocketMarksTest {
    private static final int EXPEDITED = 46 << 2;

    private final SocketMarks marks = new LibCSocketMarks();

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "::1"})
    void marksOnlyTheSocketOfTheAddressAndProtocol(String address) throws IOException {
        try (DatagramChannel wanted = DatagramChannel.open().bind(new InetSocketAddress(address, 0));
                DatagramChannel other = DatagramChannel.open().bind(new InetSocketAddress(address, 0))) {
            InetSocketAddress local = (InetSocketAddress) wanted.getLocalAddress();
            assertThrows(IOException.class, () -> marks.mark(SocketMarks.SCTP, local, EXPEDITED));
            marks.mark(SocketMarks.UDP, local, EXPEDITED);
            assertEquals(EXPEDITED, wanted.getOption(StandardSocketOptions.IP_TOS));
            assertEquals(0, other.getOption(StandardSocketOptions.IP_TOS));
        }
    }
}
