package carousel.service.maglev.internal.common.health;

import carousel.api.internal.config.AddressText;
import carousel.service.maglev.internal.common.health.Check.Via;
import carousel.service.maglev.internal.common.health.CheckResult.Outcome;
import carousel.service.maglev.internal.common.ip.Protocol;
import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Decides where the packets of a probe go, and combines the results.
 *
 * <p>A check goes along the clients' path if the virtual address serves its port. Any other check, such as one of a
 * separate health port, goes to the backend's own address, and a connection or ping to the virtual address proves the
 * path.
 *
 * <p>Two failures on the path can be intended: a firewall may drop pings, and a health port may be bound to the
 * backend's own address although the virtual address has all ports. They count only after some backend has passed the
 * same check on that path. Until then, the check of the backend's own address decides.
 */
final class ProbeRunner {
    /** Sends single checks. */
    interface Transport {
        boolean isLocal(InetAddress backend);

        CompletableFuture<CheckResult> toBackend(Probe probe);

        CompletableFuture<CheckResult> alongPath(Check check, InetAddress backend, ServicePath path);
    }

    private record Usage(Check.Type type, int port, ServicePath path) {}

    private final Transport transport;
    private final Set<Usage> passedOnce = ConcurrentHashMap.newKeySet();

    ProbeRunner(Transport transport) {
        this.transport = transport;
    }

    CompletableFuture<CheckResult> run(Probe probe) {
        Check check = probe.check();
        List<ServicePath> paths =
                probe.paths().isEmpty() || check.via() == Via.BACKEND || transport.isLocal(probe.address())
                        ? List.of()
                        : probe.paths();
        boolean isOnlyOnPaths = !paths.isEmpty() && paths.stream().allMatch(path -> goesAlong(check, path));
        CompletableFuture<CheckResult> result =
                isOnlyOnPaths ? CompletableFuture.completedFuture(CheckResult.PASSED) : transport.toBackend(probe);
        for (ServicePath path : paths) {
            result = result.thenCombine(
                    goesAlong(check, path) ? checkService(probe, path) : provePath(probe, path), ProbeRunner::worse);
        }
        return result;
    }

    private static boolean goesAlong(Check check, ServicePath path) {
        return check.isServedBy(path.protocol(), path.port())
                || (check.via() == Via.VIP && check.type() != Check.Type.COMMAND);
    }

    private CompletableFuture<CheckResult> checkService(Probe probe, ServicePath path) {
        Check check = probe.check();
        return alongPath(check, probe, path).thenCompose(result -> {
            boolean mayBeHealthPort = result.outcome() == Outcome.REFUSED && path.port() == 0 && isNew(check, path);
            if (check.via() == Via.AUTO && (mayBeHealthPort || result.outcome() == Outcome.UNAVAILABLE)) {
                return transport.toBackend(probe).thenApply(own -> worse(own, unproven(result)));
            }
            return CompletableFuture.completedFuture(result);
        });
    }

    private CompletableFuture<CheckResult> provePath(Probe probe, ServicePath path) {
        boolean canConnect = path.protocol() == Protocol.TCP && path.port() != 0;
        Check check =
                probe.check().reachability(canConnect ? Check.Type.TCP : Check.Type.ICMP, canConnect ? path.port() : 0);
        return alongPath(check, probe, path).thenApply(result -> {
            boolean isInconclusive = result.outcome() == Outcome.UNAVAILABLE || (!canConnect && isNew(check, path));
            return check.via() == Via.AUTO && isInconclusive ? unproven(result) : result;
        });
    }

    private CompletableFuture<CheckResult> alongPath(Check check, Probe probe, ServicePath path) {
        return transport.alongPath(check, probe.address(), path).thenApply(result -> {
            if (result.isAlive()) {
                passedOnce.add(new Usage(check.type(), check.port(), path));
                return result;
            }
            return result.withDetail((check.type() == Check.Type.ICMP ? "ping" : "port " + check.port()) + " of "
                    + AddressText.of(path.address()) + " through " + PathPackets.describe(path) + ": "
                    + result.detail());
        });
    }

    private boolean isNew(Check check, ServicePath path) {
        return !passedOnce.contains(new Usage(check.type(), check.port(), path));
    }

    private static CheckResult unproven(CheckResult onPath) {
        return CheckResult.PASSED.withDetail(onPath.detail());
    }

    private static CheckResult worse(CheckResult first, CheckResult second) {
        boolean hasOnlySecondFailed =
                first.outcome() == Outcome.UNAVAILABLE && !second.isAlive() && second.outcome() != Outcome.UNAVAILABLE;
        return !hasOnlySecondFailed && (!first.isAlive() || second.equals(CheckResult.PASSED)) ? first : second;
    }
}
