package carousel.service.maglev.internal.plane;

import carousel.api.maglev.ForwardingState;
import carousel.api.process.ChildProcesses;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Routes the virtual addresses and tunnel addresses to a device, using the program {@code ip} from iproute2. */
final class Routes {
    private static final long TIMEOUT_SECONDS = 10;

    private final String device;
    private Set<InetAddress> routed = Set.of();

    Routes(String device) {
        this.device = device;
    }

    /**
     * Brings the device up and updates its routes to match the state.
     *
     * @throws IOException with the output of {@code ip} if it fails
     */
    void apply(ForwardingState state) throws IOException {
        Set<InetAddress> wanted = new LinkedHashSet<>();
        state.addresses().forEach(address -> wanted.add(address.address()));
        Stream.of(state.settings().tunnel4(), state.settings().tunnel6())
                .filter(Objects::nonNull)
                .forEach(wanted::add);
        if (wanted.equals(routed)) {
            return;
        }
        StringBuilder commands = new StringBuilder("link set dev " + device + " mtu 65535 up\n");
        wanted.forEach(address -> commands.append("route replace " + route(address)));
        routed.stream()
                .filter(address -> !wanted.contains(address))
                .forEach(address -> commands.append("route del " + route(address)));
        run(commands.toString());
        enableForwarding(wanted);
        routed = wanted;
    }

    private String route(InetAddress address) {
        return address.getHostAddress() + "/" + (address instanceof Inet6Address ? 128 : 32) + " dev " + device + "\n";
    }

    private static void run(String commands) throws IOException {
        Process process;
        try {
            process = ChildProcesses.builder(List.of("ip", "-batch", "-"))
                    .redirectErrorStream(true)
                    .start();
        } catch (IOException e) {
            throw new IOException("Cannot run the program ip. Install iproute2.", e);
        }
        try (OutputStream input = process.getOutputStream()) {
            input.write(commands.getBytes(StandardCharsets.US_ASCII));
        }
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        try {
            if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS) || process.exitValue() != 0) {
                throw new IOException("Cannot set the routes to the TUN device: "
                        + output.strip().replace('\n', ' '));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("Interrupted while setting routes.", e);
        }
    }

    /** Enables forwarding on this device only. The administrator must enable it on the ingress interfaces. */
    private void enableForwarding(Set<InetAddress> wanted) throws IOException {
        Path settings = Path.of("/proc/sys/net");
        Files.writeString(settings.resolve("ipv4/conf").resolve(device).resolve("forwarding"), "1");
        if (wanted.stream().anyMatch(Inet6Address.class::isInstance)) {
            Files.writeString(settings.resolve("ipv6/conf").resolve(device).resolve("forwarding"), "1");
        }
    }
}
