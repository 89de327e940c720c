package carousel.service.maglev.internal.balancer.packet;

/** Allows 100 events per second. It limits the messages that unauthenticated senders can make the balancer send. */
final class RateLimit {
    private static final long NANOS_PER_SECOND = 1_000_000_000;
    private static final int MAX_PER_SECOND = 100;

    private long countedSecond;
    private int count;

    boolean allows(long nowNanos) {
        long second = nowNanos / NANOS_PER_SECOND;
        if (second != countedSecond) {
            countedSecond = second;
            count = 0;
        }
        return ++count <= MAX_PER_SECOND;
    }
}
