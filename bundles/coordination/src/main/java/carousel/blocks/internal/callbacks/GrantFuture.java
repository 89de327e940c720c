package carousel.blocks.internal.callbacks;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The future of a lock request. A thread that waits for it gets the grant as if it had made a blocking request. */
public final class GrantFuture<T> extends CompletableFuture<T> {
    private final LockUse use;

    public GrantFuture(LockUse use) {
        this.use = use;
    }

    @Override
    public T join() {
        use.claim();
        return super.join();
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        use.claim();
        return super.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        use.claim();
        return super.get(timeout, unit);
    }
}
