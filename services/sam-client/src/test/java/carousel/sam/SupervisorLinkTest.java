package carousel.sam;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import carousel.sam.protocol.Frame;
import carousel.sam.protocol.Frame.Kind;
import carousel.sam.protocol.FrameReader;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SupervisorLinkTest {
    @TempDir
    Path directory;

    @Test
    void rejectedDataThrowsAndKeepsTheEarlierData() throws Exception {
        Path socket = directory.resolve("socket");
        Files.writeString(directory.resolve(".address"), socket.toString());
        try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            server.bind(UnixDomainSocketAddress.of(socket));
            FutureTask<Boolean> supervisor = new FutureTask<>(() -> respond(
                    server,
                    List.of(
                            Frame.of(Kind.WELCOME, new byte[Long.BYTES + 2]),
                            Frame.done(Kind.STORE),
                            Frame.of(Kind.NOT_STORED, "full".getBytes(StandardCharsets.UTF_8)))));
            new Thread(supervisor).start();
            SupervisorLink link = SupervisorLink.open(directory.resolve("app"), 1);

            link.store(new byte[] {1});
            SamException rejection = assertThrows(SamException.class, () -> link.store(new byte[] {2, 3}));

            assertEquals(SamException.TOO_BIG, rejection.status());
            assertEquals("full", rejection.getMessage());
            assertArrayEquals(new byte[] {1}, link.data());
            supervisor.get();
        }
    }

    /** Answers each frame of one connection with the next response. */
    private static boolean respond(ServerSocketChannel server, List<Frame> responses) throws IOException {
        try (SocketChannel channel = server.accept()) {
            FrameReader reader = new FrameReader(channel);
            for (Frame response : responses) {
                while (reader.next() == null) {
                    reader.fill();
                }
                channel.write(response.encode());
            }
        }
        return true;
    }
}
