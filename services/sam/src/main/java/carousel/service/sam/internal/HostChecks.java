package carousel.service.sam.internal;

import carousel.api.loop.EventLoop;
import carousel.api.sam.Application;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Checks on request that the host still has what the singletons need. Use only on the supervisor's event loop. */
final class HostChecks {
    /** A check can start processes, so frequent queries share one. */
    private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private record Check(long startNanos, CompletableFuture<String> problem) {}

    private final EventLoop loop;
    private final Function<Application, CompletableFuture<String>> probe;
    private final Map<Application, Check> checks = new HashMap<>();

    /** @param probe returns what the host lacks for an application, or an empty string */
    HostChecks(EventLoop loop, Function<Application, CompletableFuture<String>> probe) {
        this.loop = loop;
        this.probe = probe;
    }

    /** Adds the problems of the host to the obstacles of these singletons. A check that hangs is not repeated. */
    CompletableFuture<Map<String, String>> addTo(
            CompletableFuture<Map<String, String>> obstacles, List<Application> singletons) {
        long nowNanos = loop.nanoTime();
        checks.values().removeIf(check -> check.problem().isDone() && nowNanos - check.startNanos() >= MAX_AGE_NANOS);
        CompletableFuture<Map<String, String>> result = obstacles.thenApply(HashMap::new);
        for (Application singleton : singletons) {
            Check check = checks.computeIfAbsent(singleton, first -> new Check(nowNanos, probe.apply(first)));
            result = result.thenCombine(check.problem(), (all, problem) -> {
                if (!problem.isEmpty()) {
                    all.put(singleton.name(), Character.toUpperCase(problem.charAt(0)) + problem.substring(1) + ".");
                }
                return all;
            });
        }
        return result;
    }
}
