package carousel.engine.internal.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.internal.os.LocalDatagrams;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SystemdNotifierTest {
    private final List<String> sent = new ArrayList<>();

    private LocalDatagrams recorder() {
        return address -> new LocalDatagrams.LocalDatagramSocket() {
            @Override
            public void send(byte[] datagram) {
                sent.add(address + " " + new String(datagram, StandardCharsets.US_ASCII));
            }

            @Override
            public void close() {
                sent.add("closed");
            }
        };
    }

    @Test
    void sendsStatesAndClosesSocket() {
        SystemdNotifier manager = new SystemdNotifier("@systemd/notify", this::recorder);
        manager.ready();
        manager.stopping();
        assertEquals(List.of("@systemd/notify READY=1", "closed", "@systemd/notify STOPPING=1", "closed"), sent);
    }

    @Test
    void drainingNodeExtendsTheTimeoutAndIsNeverReadyAgain() {
        SystemdNotifier manager = new SystemdNotifier("@notify", this::recorder);
        manager.draining();
        manager.ready();
        assertEquals(List.of("@notify STOPPING=1\nEXTEND_TIMEOUT_USEC=60000000", "closed"), sent);
    }

    @Test
    void sendsNothingWithoutAddress() {
        new SystemdNotifier(null, this::recorder).ready();
        new SystemdNotifier("", this::recorder).ready();
        assertEquals(List.of(), sent);
    }

    @Test
    void toleratesSendFailures() {
        new SystemdNotifier("/absent", () -> null).ready();
        new SystemdNotifier("/absent", () -> address -> {
                    throw new IOException("Connection refused (111)");
                })
                .ready();
        assertEquals(List.of(), sent);
    }
}
