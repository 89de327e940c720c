package carousel.service.sam.internal.singleton.placement;

import carousel.api.internal.os.HostWatchdog;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** An armed watchdog with at most one hold. */
public final class FakeWatchdog implements HostWatchdog, HostWatchdog.Hold {
    private @Nullable BooleanSupplier isOverdue;
    boolean isResetPending;

    public boolean isHeld() {
        return isOverdue != null;
    }

    boolean getsKeepalives() {
        return isOverdue == null || !isOverdue.getAsBoolean();
    }

    @Override
    public long resetMillis() {
        return 12_000;
    }

    @Override
    public Optional<Hold> hold(BooleanSupplier condition) {
        isOverdue = condition;
        return Optional.of(this);
    }

    @Override
    public boolean isResetPending() {
        return isResetPending;
    }

    @Override
    public void release() {
        isOverdue = null;
    }
}
