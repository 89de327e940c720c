package carousel.itest.fuzz;

/**
 * Fuzzes a link manager with two crypto slots. A datagram is encrypted so that it passes the HMAC check, encrypted and
 * then corrupted, or sent unchanged. Each is prefixed with one byte for its origin and treatment and two for its
 * length.
 */
public final class SealedTarget {
    private static final int RAW = 3;

    private SealedTarget() {}

    /** Called by the fuzzer. */
    public static void fuzzerTestOneInput(byte[] bytes) {
        Input input = new Input(bytes);
        try (LinkManagerHarness victim = encryptedVictim()) {
            while (input.hasMore()) {
                int selector = input.nextByte();
                byte[] packet = input.next(input.nextShort());
                if (packet.length == 0) {
                    continue;
                }
                int encryption = selector >> 2 & 3;
                if (encryption != RAW) {
                    packet = Keys.seal(1 + (encryption & 1), packet);
                }
                boolean isDamaged = encryption == 2;
                if (isDamaged) {
                    packet[(selector >> 4) * packet.length / 16] ^= 1;
                }
                int before = victim.deliveredCount();
                victim.attack(Origin.host(selector), Origin.link(selector), packet);
                Violation.require(!isDamaged || victim.deliveredCount() == before, "a damaged packet is delivered");
            }
            victim.check();
        }
    }

    static LinkManagerHarness encryptedVictim() {
        return new LinkManagerHarness(Keys.SLOTS, packet -> Keys.seal(1, packet), Keys::open);
    }
}
