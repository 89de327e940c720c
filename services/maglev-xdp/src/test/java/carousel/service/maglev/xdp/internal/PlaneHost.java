package carousel.service.maglev.xdp.internal;

import carousel.api.internal.maglev.Backend.Encapsulation;
import carousel.api.internal.maglev.Backend.State;
import carousel.api.internal.maglev.DataPlane;
import carousel.api.internal.maglev.ForwardingState;
import carousel.api.internal.maglev.PlaneStatus;
import carousel.api.internal.maglev.VirtualAddress.FlowKey;
import carousel.service.maglev.internal.balancer.plane.TunPlane;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Runs both data planes on a host of the {@link Lan}, with direct routing to the hosts {@code a} and {@code b}. It reads
 * commands and prints a line for each:
 *
 * <ul>
 *   <li>{@code install INTERFACE STATE_OF_A STATE_OF_B [persistent] [narrow]}, where the interface may be {@code none}.
 *       With {@code narrow}, the addresses serve only TCP and UDP port 7, and have the checked UDP port 9
 *   <li>{@code clear} installs a state without addresses, and {@code stop} stops the planes like a node that exits
 *   <li>{@code reconcile}. This and the commands above print the devices, the number of addresses that can be
 *       forwarded, and the problems
 *   <li>{@code count PLANE} prints the number of packets that a plane has sent
 *   <li>{@code untracked} prints the number of packets whose flow did not fit into the XDP program's table
 * </ul>
 */
final class PlaneHost {
    static final String V4 = "10.77.0.100";
    static final String V6 = "2001:db8:77::100";

    private PlaneHost() {}

    public static void main(String[] arguments) throws IOException {
        TunPlane tun = new TunPlane(System::nanoTime);
        XdpPlane xdp = new XdpPlane(Pins.FILE_SYSTEM, System::nanoTime, 1);
        xdp.connect(tun);
        List<DataPlane> planes = List.of(tun, xdp);
        ForwardingState state = new States().build();
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        System.out.println("ready");
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            List<String> words = List.of(line.split(" ", -1));
            switch (words.get(0)) {
                case "count" -> {
                    DataPlane plane = words.get(1).equals("tun") ? tun : xdp;
                    System.out.println(plane.counters().getOrDefault("io.tx_packets", 0L));
                }
                case "untracked" ->
                    System.out.println(xdp.counters().entrySet().stream()
                            .filter(counter -> counter.getKey().endsWith("conn_full"))
                            .mapToLong(Map.Entry::getValue)
                            .sum());
                case "stop" -> {
                    for (DataPlane plane : planes) {
                        plane.stop(state);
                    }
                    System.out.println("stopped");
                }
                case "reconcile" -> reconcile(planes, state);
                default -> {
                    state = words.size() == 1 ? new States().build() : state(words);
                    install(planes, state);
                    reconcile(planes, state);
                }
            }
        }
    }

    private static void install(List<DataPlane> planes, ForwardingState state) {
        for (DataPlane plane : planes) {
            try {
                plane.install(state);
            } catch (IOException e) {
                // The reconciliation reports it.
            }
        }
    }

    private static void reconcile(List<DataPlane> planes, ForwardingState state) {
        List<PlaneStatus> statuses =
                planes.stream().map(plane -> plane.reconcile(state)).toList();
        System.out.println(
                statuses.stream().flatMap(status -> status.devices().stream()).toList() + " "
                        + PlaneStatus.forwardable(statuses).size() + " "
                        + statuses.stream()
                                .flatMap(status -> status.problems().stream())
                                .toList());
    }

    private static ForwardingState state(List<String> words) {
        States states = new States();
        states.hasTunnels = false;
        // Closed flows of earlier tests stay for 10 s. In a small table they fill buckets, so new flows are not
        // tracked.
        states.connections = 1 << 16;
        states.interfaces = words.get(1).equals("none") ? List.of() : List.of(words.get(1));
        states.persistent = words.contains("persistent");
        for (String address : List.of(V4, V6)) {
            String pool = address.equals(V4) ? "four" : "six";
            if (words.contains("narrow")) {
                states.address(pool, address, 6, 7, pool, FlowKey.FIVE_TUPLE);
                states.address(pool + "-udp", address, 17, 7, pool, FlowKey.FIVE_TUPLE);
                states.checkedPorts.add(new ForwardingState.Port(Packets.address(address), 17, 9));
            } else {
                states.address(pool, address, 0, 0, pool, FlowKey.FIVE_TUPLE);
            }
            List<String> up = new ArrayList<>();
            for (int number = 1; number <= 2; number++) {
                String backend = address.replace("100", Integer.toString(number));
                State backendState = State.valueOf(words.get(1 + number));
                states.backend(pool, backend, Encapsulation.DIRECT, backendState);
                if (backendState == State.UP) {
                    up.add(backend);
                }
            }
            states.slots(pool, 251, up.toArray(String[]::new));
        }
        return states.build();
    }
}
