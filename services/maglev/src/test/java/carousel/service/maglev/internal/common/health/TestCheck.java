package carousel.service.maglev.internal.common.health;

import carousel.service.maglev.internal.common.health.Check.Content;
import carousel.service.maglev.internal.common.health.Check.Via;
import java.net.InetAddress;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Builds a check named "web". A DNS check looks up the A record of {@code a.bc}. */
final class TestCheck {
    private final Check.Type type;
    private final int port;
    private Via via = Via.AUTO;
    private String host = "";
    private String send;
    private String expect = "";
    private boolean verify;
    private int timeoutMillis = 30_000;

    TestCheck(Check.Type type, int port) {
        this.type = type;
        this.port = port;
        send = type == Check.Type.UDP ? "carousel" : "";
    }

    TestCheck via(Via value) {
        via = value;
        return this;
    }

    TestCheck host(String value) {
        host = value;
        return this;
    }

    TestCheck send(String value) {
        send = value;
        return this;
    }

    TestCheck expect(String value) {
        expect = value;
        return this;
    }

    TestCheck verify() {
        verify = true;
        return this;
    }

    TestCheck timeout(int millis) {
        timeoutMillis = millis;
        return this;
    }

    Check check() {
        Content content = new Content(
                "/health?all=1",
                host,
                IntStream.range(200, 400).boxed().collect(Collectors.toSet()),
                send,
                expect,
                verify,
                "a.bc",
                1);
        return new Check("web", type, port, via, "", content, 2000, timeoutMillis, 3, 3);
    }

    Probe probe(InetAddress backend, ServicePath... paths) {
        return new Probe("web", check(), backend, List.of(paths));
    }
}
