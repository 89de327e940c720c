package carousel.service.maglev.xdp.internal;

import carousel.api.internal.maglev.Backend.Encapsulation;
import carousel.api.internal.maglev.ForwardingState;
import carousel.api.internal.maglev.VirtualAddress;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Measures the microseconds from installing a new state until no packet uses the previous one, without a network
 * interface. The argument is the number of rounds. Prints the median, minimum and maximum.
 */
public final class ChangeBench {
    private static final int ADDRESSES = 100;
    private static final int BACKENDS = 1000;

    /** Until Java has compiled what is used much. */
    private static final int WARM_UPS = 20;

    private ChangeBench() {}

    /** Measures it. */
    public static void main(String[] arguments) throws IOException {
        LibBpf.load();
        long[] micros = new long[Integer.parseInt(arguments[0])];
        ForwardingState state = state();
        try (KernelState kernel = new KernelState(state, BenchStates.CONNECTIONS / 8, System::nanoTime, null, null)) {
            for (int round = -WARM_UPS; round < micros.length; round++) {
                state = state();
                long begin = System.nanoTime();
                if (!kernel.install(state)) {
                    throw new IllegalStateException("The program has no room for the state.");
                }
                kernel.releasePreviousState();
                if (round >= 0) {
                    micros[round] = (System.nanoTime() - begin) / 1000;
                }
            }
        }
        Arrays.sort(micros);
        System.out.printf("%d;%d;%d%n", micros[micros.length / 2], micros[0], micros[micros.length - 1]);
    }

    /** With a new table each time: an equal one that is not the same is written again. */
    private static ForwardingState state() throws IOException {
        List<VirtualAddress> addresses = new ArrayList<>();
        for (int i = 0; i < ADDRESSES; i++) {
            addresses.add(BenchStates.address("a" + i, "192.0.2." + i, 6, 80, "all"));
        }
        return BenchStates.state(
                Integer.MAX_VALUE,
                List.of(),
                addresses,
                BenchStates.pool(
                        "all", BACKENDS, Encapsulation.GRE, i -> String.format("10.1.%d.%d", i / 256, i % 256)));
    }
}
