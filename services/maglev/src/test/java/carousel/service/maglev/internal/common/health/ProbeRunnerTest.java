package carousel.service.maglev.internal.common.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.maglev.Backend.Encapsulation;
import carousel.service.maglev.internal.balancer.packet.Packets;
import carousel.service.maglev.internal.common.health.Check.Via;
import carousel.service.maglev.internal.common.health.CheckResult.Outcome;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The backend's own address always passes, and each test sets the result on the clients' path. */
class ProbeRunnerTest {
    private final List<String> sent = new ArrayList<>();
    private CheckResult onPath = CheckResult.PASSED;
    private boolean isLocal;

    private final ProbeRunner runner = new ProbeRunner(new ProbeRunner.Transport() {
        @Override
        public boolean isLocal(InetAddress backend) {
            return isLocal;
        }

        @Override
        public CompletableFuture<CheckResult> toBackend(Probe probe) {
            sent.add("backend");
            return CompletableFuture.completedFuture(CheckResult.PASSED);
        }

        @Override
        public CompletableFuture<CheckResult> alongPath(Check check, InetAddress backend, ServicePath path) {
            sent.add(check.type() + ":" + check.port());
            return CompletableFuture.completedFuture(onPath);
        }
    });

    private CheckResult run(TestCheck check, int protocol, int port) {
        ServicePath path = new ServicePath(Packets.address("192.0.2.10"), protocol, port, Encapsulation.GRE, null, 0);
        return runner.run(check.probe(Packets.address("10.77.0.11"), path)).join();
    }

    @ParameterizedTest
    @CsvSource({
        "HTTP, 80, AUTO, 6, 80, HTTP:80",
        "HTTP, 80, AUTO, 6, 0, HTTP:80",
        "DNS, 53, AUTO, 0, 0, DNS:53",
        "HTTP, 8080, AUTO, 6, 80, backend TCP:80",
        "HTTP, 8080, AUTO, 17, 53, backend ICMP:0",
        "ICMP, 0, AUTO, 6, 80, backend TCP:80",
        "COMMAND, 80, AUTO, 6, 80, backend TCP:80",
        "HTTP, 8080, VIP, 6, 80, HTTP:8080",
        "HTTP, 80, BACKEND, 6, 80, backend"
    })
    void selectsWhereChecksGo(Check.Type type, int port, Via via, int protocol, int addressPort, String expected) {
        assertEquals(CheckResult.PASSED, run(new TestCheck(type, port).via(via), protocol, addressPort));
        assertEquals(expected, String.join(" ", sent));
    }

    @Test
    void checksLocalBackendAtItsOwnAddress() {
        isLocal = true;
        run(new TestCheck(Check.Type.HTTP, 80), 6, 80);
        assertEquals(List.of("backend"), sent);
    }

    @Test
    void backendWithoutTunnelEndFails() {
        onPath = CheckResult.failed("no response");
        assertEquals(
                CheckResult.failed("port 80 of 192.0.2.10 through the gre tunnel: no response"),
                run(new TestCheck(Check.Type.HTTP, 80), 6, 0));
        assertFalse(run(new TestCheck(Check.Type.HTTP, 8080), 6, 80).isAlive());
    }

    @Test
    void refusalCountsOnceSomeBackendHasAcceptedThePort() {
        TestCheck check = new TestCheck(Check.Type.HTTP, 8080);
        onPath = CheckResult.REFUSED;
        assertFalse(run(check, 6, 8080).isAlive(), "clients use this very port");
        assertEquals(
                CheckResult.PASSED.withDetail("port 8080 of 192.0.2.10 through the gre tunnel: connection refused"),
                run(check, 6, 0));
        onPath = CheckResult.PASSED;
        run(check, 6, 0);
        onPath = CheckResult.REFUSED;
        assertFalse(run(check, 6, 0).isAlive());
    }

    @Test
    void lostPingCountsOnceSomeBackendHasResponded() {
        TestCheck check = new TestCheck(Check.Type.TCP, 8080);
        onPath = CheckResult.failed("no response");
        assertTrue(run(check, 17, 53).isAlive());
        onPath = CheckResult.PASSED;
        run(check, 17, 53);
        onPath = CheckResult.failed("no response");
        assertFalse(run(check, 17, 53).isAlive());
    }

    @Test
    void fallsBackWithWarningWithoutRawSockets() {
        onPath = new CheckResult(Outcome.UNAVAILABLE, "no raw sockets");
        CheckResult result = run(new TestCheck(Check.Type.HTTP, 80), 6, 80);
        assertTrue(result.isAlive() && result.detail().endsWith("no raw sockets"), result::toString);
        assertFalse(run(new TestCheck(Check.Type.HTTP, 80).via(Via.VIP), 6, 80).isAlive());
    }
}
