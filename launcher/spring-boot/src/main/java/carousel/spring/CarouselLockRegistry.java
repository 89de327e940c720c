package carousel.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import carousel.blocks.Coordinator;
import carousel.blocks.Limits;
import carousel.blocks.concurrent.FencedLock;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeoutException;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.integration.util.CheckedCallable;
import org.springframework.integration.util.CheckedRunnable;

/**
 * Gives the locks of a {@link Coordinator} to Spring Integration 6 or 7. A lock needs no renewal, and an unused one
 * occupies no memory, so there is nothing to expire. Thread-safe.
 */
public final class CarouselLockRegistry implements LockRegistry {
    private final Coordinator coordinator;

    /** Creates a registry. All registries of a group share their locks. */
    public CarouselLockRegistry(Coordinator coordinator) {
        this.coordinator = Objects.requireNonNull(coordinator, "coordinator");
    }

    /**
     * Returns the lock whose name is the key as a string. If that is empty or too long for a name, the name is "sha256:"
     * and its hash. Does not block.
     *
     * @param lockKey a string, number, UUID or enum constant
     * @throws IllegalArgumentException for any other key, because its string could differ between the members
     */
    @Override
    public FencedLock obtain(Object lockKey) {
        String key = text(Objects.requireNonNull(lockKey, "lockKey"));
        byte[] bytes = key.getBytes(UTF_8);
        boolean isName = bytes.length > 0 && bytes.length <= Limits.MAX_NAME_BYTES;
        return coordinator.lock(isName ? key : "sha256:" + hash(bytes)).asLock();
    }

    // Version 7 gave the interface a type parameter, so it is a raw supertype there, and its methods lose their types.

    @Override
    public <T, E extends Throwable> T executeLocked(Object lockKey, CheckedCallable<T, E> task)
            throws E, InterruptedException {
        return LockRegistry.super.executeLocked(lockKey, task);
    }

    @Override
    public <T, E extends Throwable> T executeLocked(Object lockKey, Duration timeout, CheckedCallable<T, E> task)
            throws E, InterruptedException, TimeoutException {
        return LockRegistry.super.executeLocked(lockKey, timeout, task);
    }

    @Override
    public <E extends Throwable> void executeLocked(Object lockKey, CheckedRunnable<E> task)
            throws E, InterruptedException {
        LockRegistry.super.executeLocked(lockKey, task);
    }

    @Override
    public <E extends Throwable> void executeLocked(Object lockKey, Duration timeout, CheckedRunnable<E> task)
            throws E, InterruptedException, TimeoutException {
        LockRegistry.super.executeLocked(lockKey, timeout, task);
    }

    private static String text(Object key) {
        if (key instanceof Enum<?> constant) {
            return constant.name();
        }
        if (key instanceof CharSequence || key instanceof Number || key instanceof UUID) {
            return key.toString();
        }
        throw new IllegalArgumentException("The lock key is a " + key.getClass().getName()
                + ", expected a string, number, UUID or enum constant. Pass a string that is the same on all members.");
    }

    private static String hash(byte[] bytes) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every Java runtime has SHA-256.", e);
        }
    }
}
