package carousel.itests.links;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.transport.TransportEndpoint;
import carousel.api.transport.TransportLink;
import carousel.itest.support.PacketRecorder;
import carousel.itest.support.TransportContract;
import carousel.transport.sctp.internal.SctpTransportProvider;
import com.sun.nio.sctp.SctpChannel;
import com.sun.nio.sctp.SctpStandardSocketOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Links on a kernel with SCTP. {@link SctpIT} runs it there. */
@Timeout(120)
class SctpLinks extends TransportContract {
    SctpLinks() {
        super(new SctpTransportProvider());
    }

    private TransportEndpoint open(String address, PacketRecorder listener) throws Exception {
        return open(new InetSocketAddress(InetAddress.getAllByName(address)[0], 0), listener);
    }

    @Test
    void messagesOfEveryLengthArriveOverIpv6() throws Exception {
        TransportLink link = connect(open("::1", here), open("::1", there));
        for (int i = 0; i < 500; i++) {
            byte[] packet = bytes(i % 50 == 0 ? 65_487 : 1 + i * 6, i);
            send(link, packet, packet.length);
            assertEquals(ByteBuffer.wrap(packet), take(there).bytes());
        }
        assertEquals(0, run(link::lostPackets));
    }

    /** The kernel reports an abort only to the first call on the socket, which can be a send instead of a read. */
    @Test
    void noticesAbortThatOnlySendReports() throws Exception {
        TransportEndpoint from = open("127.0.0.1", here);
        TransportEndpoint to = open("127.0.0.2", there);
        List<TransportLink> links = connectBoth(from, to);
        TransportLink link = links.get(0);
        TransportLink back = links.get(1);
        send(link, new byte[1], 1);
        take(there);
        run(() -> {
            blockSocketThread(from, back);
            back.close();
            ByteBuffer packet = ByteBuffer.allocateDirect(50_000);
            while (link.lostPackets() == 0) {
                link.send(packet, 50_000);
            }
            return null;
        });
        await("the lost association is reported", () -> !here.problems.isEmpty());
        run(() -> to.connect(from.localAddress()));
        there.packets.clear();
        await("a packet arrives on a new association", () -> {
            link.send(ByteBuffer.allocateDirect(1), 1);
            return there.packets.stream().anyMatch(packet -> packet.bytes().remaining() == 1);
        });
    }

    @Test
    void closesAssociationsThatEndBeforeTheyAreAccepted() throws Exception {
        TransportEndpoint from = open("127.0.0.1", here);
        TransportEndpoint to = open("127.0.0.2", there);
        List<TransportLink> links = connectBoth(from, to);
        send(links.get(0), new byte[1], 1);
        send(links.get(1), new byte[1], 1);
        take(there);
        take(here);
        long before = countSockets();
        run(() -> {
            blockSocketThread(to, links.get(0));
            for (int i = 0; i < 5; i++) {
                try (SctpChannel channel = SctpChannel.open(to.localAddress(), 0, 0)) {
                    channel.setOption(SctpStandardSocketOptions.SO_LINGER, 0);
                }
            }
            return null;
        });
        // The endpoint accepts in order, so a packet on a later association shows that it has handled those five.
        TransportLink later = run(() -> from.connect(to.localAddress()));
        await("a later association is accepted", () -> {
            later.send(ByteBuffer.allocateDirect(1), 1);
            return there.packets.stream().anyMatch(packet -> packet.bytes().remaining() == 1);
        });
        await("only its two sockets are new", () -> countSockets() <= before + 2);
    }

    private List<TransportLink> connectBoth(TransportEndpoint one, TransportEndpoint other) throws Exception {
        List<TransportLink> links =
                run(() -> List.of(one.connect(other.localAddress()), other.connect(one.localAddress())));
        await("both links are up", () -> links.stream().allMatch(TransportLink::isConnected));
        return links;
    }

    /** Sends packets until the receiver's socket thread waits for the event loop. Call this on the event loop. */
    private static void blockSocketThread(TransportEndpoint receiver, TransportLink link) {
        Thread reader = socketThread(receiver);
        ByteBuffer packet = ByteBuffer.allocateDirect(50_000);
        while (reader.getState() != Thread.State.TIMED_WAITING) {
            link.send(packet, 50_000);
        }
    }

    /** Counts the SCTP sockets of the kernel, which runs only this test. */
    private static long countSockets() throws IOException {
        return Files.readAllLines(Path.of("/proc/net/protocols")).stream()
                .filter(line -> line.startsWith("SCTP"))
                .mapToLong(line -> Long.parseLong(line.split(" +", 0)[2]))
                .sum();
    }

    private static Thread socketThread(TransportEndpoint endpoint) {
        String name = "carousel-sctp-" + endpoint.localAddress().getPort();
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals(name))
                .findAny()
                .orElseThrow();
    }

    /**
     * Packets that do not fit the buffer are dropped and counted, sending never blocks, and the rest arrive intact and
     * in order.
     */
    @Test
    void senderDropsPacketsForSlowPeer() throws Exception {
        TransportLink link = connect(open("127.0.0.1", here), open("127.0.0.2", there));
        int sent = run(() -> {
            int count = 0;
            while (link.lostPackets() < 100) { // this blocks the event loop that would receive them
                link.send(ByteBuffer.allocateDirect(50_000).putInt(0, count++), 50_000);
            }
            return count;
        });
        long arriving = sent - run(link::lostPackets);
        int before = -1;
        for (int i = 0; i < arriving; i++) {
            ByteBuffer packet = take(there).bytes();
            int number = packet.getInt(0);
            assertTrue(packet.remaining() == 50_000 && number > before, number + " behind " + before);
            before = number;
        }
    }
}
