package carousel.itest.fuzz;

/**
 * Fuzzes a link manager without encryption. Each datagram is prefixed with one byte for its host and link and two for
 * its length.
 */
public final class ClearTarget {
    private ClearTarget() {}

    /** Called by the fuzzer. */
    public static void fuzzerTestOneInput(byte[] bytes) {
        Input input = new Input(bytes);
        try (LinkManagerHarness victim = LinkManagerHarness.unencrypted()) {
            while (input.hasMore()) {
                int from = input.nextByte();
                victim.attack(Origin.host(from), Origin.link(from), input.next(input.nextShort()));
            }
            victim.check();
        }
    }
}
