package carousel.embedded.internal.members;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class ListFramesTest {
    private static byte[] secret() {
        byte[] secret = new byte[128];
        for (int i = 0; i < secret.length; i++) {
            secret[i] = (byte) i;
        }
        return secret;
    }

    @Test
    void readsAnEncryptedFrameOfRelease03() throws IOException {
        byte[] frame =
                HexFormat.of().parseHex("0000001f35aec82a14b3673977b31d1bfae9d3255bcb5b925312c4093cde30760f460a");
        try (ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
                Socket sender = new Socket(server.getInetAddress(), server.getLocalPort());
                Socket receiver = server.accept()) {
            sender.getOutputStream().write(frame);
            assertArrayEquals(new byte[] {1, 2, 3}, new ListFrames(secret()).read(receiver, 3));
        }
    }
}
