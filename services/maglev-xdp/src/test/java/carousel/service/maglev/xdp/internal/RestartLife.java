package carousel.service.maglev.xdp.internal;

import carousel.api.internal.maglev.Backend.Encapsulation;
import carousel.api.internal.maglev.Backend.State;
import carousel.api.internal.maglev.VirtualAddress.FlowKey;
import java.nio.file.Files;
import java.util.List;

/** A process that controls the XDP program until it is killed or instructed to detach it. */
final class RestartLife {
    private static final String BACKEND = "10.77.0.11";

    /** Routed through an interface that the program is not attached to. */
    private static final String OTHER_BACKEND = "10.78.0.11";

    private RestartLife() {}

    public static void main(String[] arguments) throws Exception {
        States states = States.usual()
                .backend("all", BACKEND, Encapsulation.GRE, State.UP)
                .slots("all", 251, BACKEND)
                .address("other", States.WEB, 17, 54, "others", FlowKey.FIVE_TUPLE)
                .backend("others", OTHER_BACKEND, Encapsulation.GRE, State.UP)
                .slots("others", 251, OTHER_BACKEND);
        states.interfaces = List.of("balancer");
        states.persistent = true;
        XdpPlane plane = new XdpPlane(Pins.FILE_SYSTEM, System::nanoTime, 2);
        plane.install(states.build());
        System.out.println("ready");
        if (System.in.read() < 0) {
            return;
        }
        System.out.println("driver " + NetworkPort.driver("balancer"));
        System.out.println("counted " + plane.counters().get("vip.dns.packets"));
        System.out.println("ways " + route(plane, 53) + " " + route(plane, 54));
        states.interfaces = List.of();
        plane.install(states.build());
        System.out.println("left " + (Files.exists(Pins.directory(Pins.FILE_SYSTEM, states.device)) ? 1 : 0));
    }

    private static String route(XdpPlane plane, int port) {
        return plane.trace(Packets.udp("10.9.1.5", 9, States.WEB, port, 1))
                .getClass()
                .getSimpleName();
    }
}
