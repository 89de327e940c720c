package carousel.ipc.internal.message;

import carousel.api.ipc.IpcClient;
import carousel.common.log.LogLimiter;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits something that C clients make the node hold, such as iterations. Each connection has a small allowance, and
 * takes the rest from a pool that all connections share. A client that leaks therefore cannot lock the usual clients
 * out. Thread-safe.
 */
public final class ClientQuota {
    private static final Logger LOG = LoggerFactory.getLogger("QB");

    private final String units;
    private final long allowance;
    private final long poolSize;
    private final String remedy;

    // Guarded by this.
    private final LogLimiter rejections = LogLimiter.every(Duration.ofSeconds(10));
    private long takenFromPool;

    /**
     * Creates a quota of which nothing is taken.
     *
     * @param units what is counted, in the plural, for the log
     * @param remedy what the client should do, as the start of a sentence
     */
    public ClientQuota(String units, long allowance, long poolSize, String remedy) {
        this.units = units;
        this.allowance = allowance;
        this.poolSize = poolSize;
        this.remedy = remedy;
    }

    /** Returns a new connection's account. */
    public Account open(IpcClient client) {
        return new Account(client.processId());
    }

    /** The amount that one connection holds. */
    public final class Account {
        private final int processId;
        private long held;

        private Account(int processId) {
            this.processId = processId;
        }

        /** Takes an amount. If that exceeds the limit, logs the reason and returns false. */
        public boolean tryTake(long amount) {
            synchronized (ClientQuota.this) {
                long needed = fromPool(held + amount) - fromPool(held);
                if (takenFromPool + needed <= poolSize) {
                    takenFromPool += needed;
                    held += amount;
                    return true;
                }
                if (rejections.tryAcquire(System.nanoTime())) {
                    LOG.warn(
                            "Process {} has {} {}, and C clients have reached their limit of {} plus {} per"
                                    + " connection. {}, or raise -Xmx in jvm.options.{}",
                            processId,
                            held,
                            units,
                            poolSize,
                            allowance,
                            remedy,
                            rejections.takeSuffix());
                }
                return false;
            }
        }

        /** Returns an amount that was taken. */
        public void release(long amount) {
            synchronized (ClientQuota.this) {
                takenFromPool -= fromPool(held) - fromPool(held - amount);
                held -= amount;
            }
        }

        private long fromPool(long amount) {
            return Math.max(0, amount - allowance);
        }
    }
}
