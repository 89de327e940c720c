package carousel.itest.fuzz;

/** Decodes the source of an attacker's packet from one byte. */
final class Origin {
    private static final int[] HOSTS = {
        LinkManagerHarness.TWO_LINKS,
        LinkManagerHarness.TWO_LINKS,
        LinkManagerHarness.DYNAMIC,
        LinkManagerHarness.DYNAMIC
    };
    private static final int[] LINKS = {0, 1, 0, LinkManagerHarness.DYNAMIC_LINK};

    private Origin() {}

    static int host(int selector) {
        return HOSTS[selector & 3];
    }

    static int link(int selector) {
        return LINKS[selector & 3];
    }
}
