package carousel.sample.orders;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.stereotype.Component;

/** Sends each event as a datagram to {@code audit.host}, where itests/kubernetes checks it. Logs it by default. */
@Component
class Audit implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Audit.class);
    private static final int PORT = 9000;

    private final String host;
    private final DatagramSocket socket;

    Audit(@Value("${audit.host:}") String host) throws IOException {
        this.host = host;
        socket = new DatagramSocket();
    }

    void record(Object... fields) {
        String line = Arrays.stream(fields).map(String::valueOf).collect(Collectors.joining(" "));
        if (host.isEmpty()) {
            LOG.info("{}", line);
            return;
        }
        byte[] bytes = line.getBytes(UTF_8);
        try {
            socket.send(new DatagramPacket(bytes, bytes.length, new InetSocketAddress(host, PORT)));
        } catch (IOException e) {
            LOG.warn("Cannot send \"{}\": {}", line, e.toString());
        }
    }

    @Override
    public void close() {
        socket.close();
    }
}
