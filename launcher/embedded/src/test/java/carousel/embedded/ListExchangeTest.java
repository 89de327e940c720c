package carousel.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ListExchangeTest {
    private static final MemberList LIST = MemberList.empty("orders").add(1, List.of("a", "b"));

    private static List<MemberList> fetch(ServerSocket server, String cluster, byte @Nullable [] key) {
        List<MemberList> fetched = new CopyOnWriteArrayList<>();
        try (ListExchange client = new ListExchange(cluster, server.getLocalPort(), new ListFrames(key))) {
            client.fetch(List.of(server.getInetAddress().getHostAddress()), (host, list) -> fetched.add(list))
                    .join();
        }
        return fetched;
    }

    @Test
    void servesOnlyNodesWithTheClustersNameAndKey() throws IOException {
        byte[] key = {1};
        try (ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
                ListExchange exchange = new ListExchange("orders", 0, new ListFrames(key))) {
            exchange.serve(server, () -> LIST);
            assertEquals(List.of(), fetch(server, "orders", new byte[] {2}));
            assertEquals(List.of(), fetch(server, "orders", null));
            assertEquals(List.of(), fetch(server, "other", key));
            try (Socket silent = new Socket(server.getInetAddress(), server.getLocalPort())) {
                silent.getOutputStream().write(0);
                assertEquals(List.of(LIST), fetch(server, "orders", key));
            }
        }
    }

    @Test
    void oneAddressCannotOccupyAllConnections() throws IOException {
        List<Socket> silent = new ArrayList<>();
        try (ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
                ListExchange exchange = new ListExchange("orders", 0, new ListFrames(null))) {
            exchange.serve(server, () -> LIST);
            InetAddress other = InetAddress.getByAddress(new byte[] {127, 0, 0, 2});
            for (int i = 0; i < 40; i++) {
                silent.add(new Socket(server.getInetAddress(), server.getLocalPort(), other, 0));
            }
            assertEquals(List.of(LIST), fetch(server, "orders", null));
        } finally {
            for (Socket socket : silent) {
                socket.close();
            }
        }
    }
}
