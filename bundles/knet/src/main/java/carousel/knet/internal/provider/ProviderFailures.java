package carousel.knet.internal.provider;

import carousel.text.Printable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.slf4j.Logger;

/** Remembers which providers have failed, until they are unregistered. Use it on the event loop only. */
public final class ProviderFailures {
    private static final long MIN_RETRY_NANOS = 100_000_000L;
    private static final long MAX_RETRY_NANOS = 60_000_000_000L;

    private static final class Failure {
        String cause = "";
        boolean isDropped;
        boolean isFinal;
        long retryNanos;
    }

    private final IdentityHashMap<Object, Failure> failures = new IdentityHashMap<>();
    private final Logger logger;
    private final BiConsumer<Runnable, Long> later;
    private final Runnable selectProviders;
    private Function<Object, ProviderOrigin> origins = provider -> ProviderOrigin.UNKNOWN;
    private boolean isRetryPending;

    /**
     * @param later runs a task on the event loop after a delay in nanoseconds
     * @param selectProviders makes the link manager select its providers again
     */
    public ProviderFailures(Logger logger, BiConsumer<Runnable, Long> later, Runnable selectProviders) {
        this.logger = logger;
        this.later = later;
        this.selectProviders = selectProviders;
    }

    /** Sets the registered providers, and forgets all others. */
    public void setProviders(List<Object> registered, Function<Object, ProviderOrigin> newOrigins) {
        Set<Object> kept = Collections.newSetFromMap(new IdentityHashMap<>());
        kept.addAll(registered);
        failures.keySet().retainAll(kept);
        origins = newOrigins;
    }

    public ProviderOrigin origin(Object provider) {
        return origins.apply(provider);
    }

    /** Returns the providers that can state their names, and drops the others. */
    public <P> List<P> named(List<P> providers, Function<P, String> name) {
        return providers.stream()
                .filter(provider -> !nameOf(provider, name).isEmpty())
                .toList();
    }

    /** Returns a provider's name. If that call fails, drops the provider and returns an empty string. */
    public <P> String nameOf(P provider, Function<P, String> name) {
        try {
            return Objects.requireNonNull(name.apply(provider), "its name is null");
        } catch (Throwable e) {
            drop(provider, e);
            return "";
        }
    }

    /** Drops a provider. Its successor is selected in a later task, because the caller may be sending a packet. */
    public void drop(Object provider, Throwable cause) {
        Failure failure = failures.computeIfAbsent(provider, _ -> new Failure());
        if (failure.isDropped) {
            return;
        }
        boolean isFirst = failure.cause.isEmpty();
        failure.isDropped = true;
        failure.isFinal = cause instanceof FailedCheckException;
        failure.cause = Printable.of(failure.isFinal ? String.valueOf(cause.getMessage()) : cause.toString());
        failure.retryNanos = Math.min(MAX_RETRY_NANOS, Math.max(MIN_RETRY_NANOS, 2 * failure.retryNanos));
        if (isFirst) {
            logger.error(
                    "A provider of the bundle {} has failed, so the node uses the next one if there is any: {}",
                    origin(provider).bundle(),
                    failure.cause,
                    failure.isFinal ? null : cause);
        }
        later.accept(selectProviders, 0L);
    }

    public boolean isDropped(Object provider) {
        return !cause(provider).isEmpty();
    }

    /** Returns why a provider is dropped, or an empty string if it is not. */
    public String cause(Object provider) {
        Failure failure = failures.get(provider);
        return failure != null && failure.isDropped ? failure.cause : "";
    }

    /**
     * Admits dropped providers again after a growing delay, because no other is left, and the cause may have been a
     * passing shortage. One with a wrong format stays dropped.
     */
    void retryLater(List<?> providers) {
        List<Failure> retried = new ArrayList<>();
        long delayNanos = 0;
        for (Object provider : providers) {
            Failure failure = failures.get(provider);
            if (failure != null && failure.isDropped && !failure.isFinal) {
                retried.add(failure);
                delayNanos = Math.max(delayNanos, failure.retryNanos);
            }
        }
        if (!retried.isEmpty() && !isRetryPending) {
            isRetryPending = true;
            later.accept(() -> retry(retried), delayNanos);
        }
    }

    private void retry(List<Failure> retried) {
        isRetryPending = false;
        retried.forEach(failure -> failure.isDropped = false);
        selectProviders.run();
    }
}
