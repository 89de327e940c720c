package carousel.service.maglev.xdp.internal;

import carousel.api.internal.maglev.Backend.Encapsulation;
import carousel.api.internal.maglev.DataPlane;
import carousel.service.maglev.internal.balancer.plane.TunPlane;
import java.io.IOException;
import java.util.List;

/**
 * Runs a load balancer in the network of {@code run-maglev} until standard input closes. The argument is the network
 * interface. Without it, the balancer runs in user space on the TUN device "bench".
 */
public final class BenchBalancer {
    private static final int FIRST_BACKEND = 11;

    private BenchBalancer() {}

    /** Says "ready" when packets are forwarded. */
    public static void main(String[] arguments) throws IOException {
        if (arguments.length == 0) {
            try (TunPlane plane = new TunPlane(System::nanoTime)) {
                serve(plane, List.of());
            }
            return;
        }
        try (XdpPlane plane = new XdpPlane(
                Pins.FILE_SYSTEM, System::nanoTime, Runtime.getRuntime().availableProcessors(), true)) {
            serve(plane, List.of(arguments[0]));
        }
    }

    private static void serve(DataPlane plane, List<String> interfaces) throws IOException {
        plane.install(BenchStates.state(
                Integer.MAX_VALUE,
                interfaces,
                List.of(
                        BenchStates.address("web", "192.0.2.10", 6, 80, "all"),
                        BenchStates.address("dns", "192.0.2.10", 17, 53, "all")),
                BenchStates.pool("all", 3, Encapsulation.GRE, i -> "10.77.0." + (FIRST_BACKEND + i))));
        System.out.println("ready");
        while (System.in.read() >= 0) {
            // nothing is said
        }
    }
}
