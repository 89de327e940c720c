package carousel.service.mon.internal;

import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The parts of the node's process that the watchdog depends on.
 *
 * @param worker runs the tasks that access the disk, one at a time and in order
 * @param bootIdFile holds an id that changes at every boot of the machine
 * @param keeperScope where the process runs that keeps the device open after a crash
 * @param isExiting whether the whole process stops, as opposed to single bundles
 * @param exitStatus the status that the process will exit with; 0 unless it has failed
 * @param expiry null while keepalives are allowed. After they have been stopped, holds the task that a clean shutdown
 *     runs to disarm the device. It outlives this bundle, so that a bundle restart cannot resume the keepalives.
 */
record WatchdogProcess(
        Executor worker,
        Path bootIdFile,
        KeeperScope keeperScope,
        BooleanSupplier isExiting,
        IntSupplier exitStatus,
        AtomicReference<@Nullable Runnable> expiry) {}
