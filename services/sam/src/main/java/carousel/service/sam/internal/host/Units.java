package carousel.service.sam.internal.host;

import carousel.api.sam.Application;
import carousel.service.sam.internal.disk.Disk;
import carousel.service.sam.internal.disk.DiskProbe;
import carousel.service.sam.internal.disk.Reservations;
import carousel.service.sam.internal.stop.UnitKill;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Controls the systemd units of applications outside their instances. Thread-safe; futures complete on any thread. */
public interface Units {
    /**
     * The result of {@link #restrict} for one application.
     *
     * @param runsUncontrolled whether a part is active that systemd could start without the node
     * @param failure why systemd may still start a part, without a final period; empty if it cannot
     */
    record Restriction(UnitChain chain, boolean runsUncontrolled, String failure) {}

    /**
     * Makes systemd refuse every start of these applications' units, except by an instance, and gives all other units
     * back. Returns the results by application name.
     *
     * @param running the applications that have an instance, and so keep the chain with which it was started
     * @param kept further applications whose units stay restricted; these have invalid settings
     */
    CompletableFuture<Map<String, Restriction>> restrict(
            List<Application> applications, Set<String> running, Set<String> kept);

    /**
     * Stops the parts that an application has started, in reverse order. The result is the unit that remains,
     * or empty if all are released. The future fails if that is unknown.
     *
     * @param parts the parts to stop if there is no record of a start
     * @param graceMillis the time after which services are killed
     */
    CompletableFuture<String> release(String name, List<String> parts, long graceMillis);

    /**
     * Names some of the processes that the latest stop has signalled because they kept a mount busy. The result is empty
     * if the last new one was found longer ago than {@code maxAge}.
     */
    List<String> mountUsers(String name, Duration maxAge);

    /** Returns the first unit of an application that has been killed since the last call. It starts no process. */
    Optional<UnitKill> takeKill(String name);

    /** Returns the applications that have started parts and not released them, even before this process started. */
    Set<String> unreleased();

    /** Returns those of the mount units whose mount point is mounted on the host. */
    List<String> mounted(List<String> mountUnits);

    /** Returns a value that changes when systemd reloads its units or a restriction is deleted. It starts no process. */
    String fingerprint();

    /** Returns a new probe of an application's disk. */
    DiskProbe probe(String name, Disk disk);

    Reservations reservations();

    /** Returns why {@link UnitSafety} rejects an application in the host's present state. */
    CompletableFuture<Optional<String>> danger(Application application);
}
