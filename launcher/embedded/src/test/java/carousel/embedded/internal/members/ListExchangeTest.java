package carousel.embedded.internal.members;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.blocks.internal.raft.log.ClusterId;
import carousel.embedded.internal.members.Announcement.Contact;
import carousel.embedded.internal.members.Announcement.Flag;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ListExchangeTest {
    private static final MemberList LIST = MemberList.empty("orders").add(1, List.of("a", "b"));

    private static final Announcement OWN = new Announcement(
            1,
            "127.0.0.1",
            LIST,
            7,
            List.of(1),
            List.of("a"),
            new ClusterId(7, 8),
            Set.of(Flag.MAJORITY, Flag.LEAVING),
            "shop.svc");

    private final List<Contact> callers = new CopyOnWriteArrayList<>();

    private ListExchange server(byte @Nullable [] key) {
        return new ListExchange(
                "orders", 0, new ListFrames(key), null, () -> OWN, (host, contact) -> callers.add(contact));
    }

    private static List<Contact> call(ServerSocket server, String cluster, byte @Nullable [] key, Announcement own) {
        List<Contact> contacts = new CopyOnWriteArrayList<>();
        try (ListExchange client = new ListExchange(
                cluster,
                server.getLocalPort(),
                new ListFrames(key),
                null,
                () -> own,
                (host, contact) -> contacts.add(contact))) {
            client.call(List.of(server.getInetAddress().getHostAddress())).join();
        }
        return contacts;
    }

    private static List<MemberList> fetch(ServerSocket server, String cluster, byte @Nullable [] key) {
        return call(server, cluster, key, OWN).stream()
                .map(contact -> contact.theirs().list())
                .toList();
    }

    @Test
    void bothSidesLearnWhetherTheNamesMatchTheAddresses() throws IOException {
        Announcement moved =
                new Announcement(2, "127.0.0.9", LIST, 0, List.of(), List.of(), ClusterId.NONE, Set.of(), "");
        try (ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
                ListExchange exchange = server(null)) {
            exchange.serve(server);
            assertEquals(List.of(new Contact(OWN, true, true)), call(server, "orders", null, OWN));
            assertEquals(List.of(new Contact(OWN, true, false)), call(server, "orders", null, moved));
            assertEquals(List.of(new Contact(OWN, true, true), new Contact(moved, false, true)), callers);
        }
    }

    @Test
    void ignoresAResponseThatEndsAfterTheList() throws IOException {
        ListFrames frames = new ListFrames(null);
        try (ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            CompletableFuture<List<Contact>> contacts =
                    CompletableFuture.supplyAsync(() -> call(server, "orders", null, OWN));
            try (Socket client = server.accept()) {
                assertEquals("orders", new String(frames.read(client, 1024), StandardCharsets.UTF_8));
                frames.write(client, LIST.encode());
            }
            assertEquals(List.of(), contacts.join());
        }
    }

    @Test
    void servesOnlyNodesWithTheClustersNameAndKey() throws IOException {
        byte[] key = {1};
        try (ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
                ListExchange exchange = server(key)) {
            exchange.serve(server);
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
    void portIsFreeWhenTheExchangeHasClosed() throws IOException {
        InetAddress address = InetAddress.getByAddress(new byte[] {127, 0, 0, 3});
        int port = 0;
        for (int restart = 0; restart < 200; restart++) {
            try (ServerSocket server = new ServerSocket(port, 0, address);
                    ListExchange exchange = server(null)) {
                port = server.getLocalPort();
                exchange.serve(server);
                assertEquals(List.of(LIST), fetch(server, "orders", null));
            }
        }
    }

    @Test
    void oneAddressCannotOccupyAllConnections() throws IOException {
        List<Socket> silent = new ArrayList<>();
        try (ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
                ListExchange exchange = server(null)) {
            exchange.serve(server);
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
