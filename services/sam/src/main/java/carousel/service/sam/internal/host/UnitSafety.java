package carousel.service.sam.internal.host;

import carousel.api.sam.Application;
import carousel.api.sam.Risk;
import carousel.service.sam.internal.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Rejects an application that could lose data or run twice, unless its settings accept that risk. The methods
 * change nothing, are thread-safe and block. They return a reason with its remedy, without a final period.
 */
public final class UnitSafety {
    private UnitSafety() {}

    /** Examines an application as a node does before each start. */
    static Optional<String> problem(Application application) throws IOException {
        return needsExamination(application) ? problem(application, chain(application)) : commandProblem(application);
    }

    private static Optional<String> commandProblem(Application application) {
        return application.isSingleton() && ServiceUnits.mayStartOutsideContainer(application.command())
                ? unlessAccepted(
                        application,
                        Risk.CONTAINER_OUTSIDE_UNIT,
                        "its container runs outside its cgroup, so the node cannot kill it and it could run twice;"
                                + " start it in a unit with \"podman run --cgroups=split\"")
                : Optional.empty();
    }

    /**
     * Examines an application without a node, for a check of the configuration.
     *
     * @param hasWatchdog whether the configuration names a watchdog device
     * @param runtimeDirectory the directory in which a running node records its instances
     */
    public static Optional<String> problem(Application application, boolean hasWatchdog, Path runtimeDirectory)
            throws IOException {
        if (!needsExamination(application)) {
            return commandProblem(application);
        }
        UnitChain chain = chain(application);
        if (chain.requiresWatchdog(application) && !hasWatchdog) {
            return Optional.of("it mounts " + String.join(", ", chain.exclusiveMounts())
                    + ", which needs a watchdog that resets a node that cannot unmount; set resources.watchdog_device,"
                    + " or accept the risk with mount_without_watchdog: yes");
        }
        // The scripts have this file only for a unit that an instance has started. A drop-in of 0.8.0 has the alias.
        Optional<String> unrestricted = application.units().stream()
                .filter(unit -> UnitChain.isRestricted(application)
                        && !chain.aliases().containsValue(unit)
                        && Files.exists(LocalHost.unitRecords(runtimeDirectory).resolve(unit + ".env"))
                        && !Files.exists(UnitDropIns.file(unit)))
                .findFirst();
        return problem(application, chain)
                .or(() -> unrestricted.flatMap(
                        unit -> withoutDropIn(application, "there is no " + UnitDropIns.file(unit))));
    }

    /** Returns the block devices that the application mounts. */
    static List<Disk> disks(Application application) throws IOException {
        return needsExamination(application) ? chain(application).disks() : List.of();
    }

    private static boolean needsExamination(Application application) {
        return !application.unit().isEmpty() && Systemd.isRunning();
    }

    /** Judges the chain that the application has as a singleton. */
    static Optional<String> problem(Application application, UnitChain chain) {
        if (application.isSingleton()) {
            return chain.hazards().entrySet().stream()
                    .filter(hazard -> hazard.getKey() != Risk.MOUNT_ON_EVERY_NODE)
                    .sorted(Map.Entry.comparingByKey())
                    .flatMap(hazard -> unlessAccepted(application, hazard.getKey(), hazard.getValue()).stream())
                    .findFirst();
        }
        return chain.disks().stream()
                .findFirst()
                .map(Disk::toString)
                .or(() -> Optional.ofNullable(chain.hazards().get(Risk.MOUNT_ON_EVERY_NODE)))
                .filter(_ -> !application.acceptedRisks().contains(Risk.MOUNT_ON_EVERY_NODE))
                .map(disk -> "it lacks the key singleton, so every node would mount " + disk
                        + ", which destroys a shared disk; set \"singleton: yes\" for a shared disk, or"
                        + " \"singleton: no\" if each node has its own disk");
    }

    /** Judges an application whose drop-in cannot be installed for this reason. */
    static Optional<String> withoutDropIn(Application application, String reason) {
        return unlessAccepted(
                application,
                Risk.UNIT_STARTS_BY_ITSELF,
                "systemd could start it on a node that must not run it (" + reason + "); correct that");
    }

    private static Optional<String> unlessAccepted(Application application, Risk risk, String hazard) {
        return application.acceptedRisks().contains(risk)
                ? Optional.empty()
                : Optional.of(hazard + ", or accept the risk with accept_risks: " + risk.label());
    }

    /** Every drop-in counts as the application's own, because it may still have the application's previous name. */
    private static UnitChain chain(Application application) throws IOException {
        return new ChainDiscovery(
                        application.asSingleton(),
                        units -> UnitNames.properties(units, ChainDiscovery.PROPERTIES),
                        unit -> Optional.of(application.name()).filter(name -> Files.exists(UnitDropIns.file(unit))),
                        !application.isSingleton())
                .discover();
    }
}
