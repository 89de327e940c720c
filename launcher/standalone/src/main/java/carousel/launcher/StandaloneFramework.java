package carousel.launcher;

import carousel.common.log.Futures;
import carousel.launcher.archive.ClassArchive;
import carousel.launcher.archive.SharedClasses;
import carousel.launcher.archive.Training;
import carousel.launcher.resident.NativeBindings;
import carousel.launcher.resident.ResidentCode;
import carousel.logging.NodeLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkEvent;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.SynchronousBundleListener;
import org.osgi.framework.launch.Framework;
import org.osgi.framework.launch.FrameworkFactory;
import org.osgi.framework.startlevel.FrameworkStartLevel;
import org.osgi.framework.wiring.BundleWiring;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the OSGi framework of a node that has a process of its own, and determines the exit status. */
final class StandaloneFramework {
    private static final Logger LOGGER = LoggerFactory.getLogger("MAIN");

    /**
     * How long to wait for the bundles to stop before calling System.exit. The shutdown hook then waits again, with its
     * own timeout.
     */
    private static final long EXIT_TIMEOUT_MILLIS = 2_000;

    /** How often the timeout is checked while waiting for the framework to stop. */
    private static final long POLL_MILLIS = 500;

    /**
     * The time that the remaining bundles get after a blocked stop has been interrupted. It exceeds the 2 s for which
     * the node may wait before it leaves the ring.
     */
    private static final long INTERRUPTED_STOP_MILLIS = 2_500;

    private static final int MAX_INTERRUPTS = 2;

    private final Framework framework;
    private final ClassArchive archive;
    private final LongSupplier loadAwareNanos;
    private final StateDirectory stateDirectory;
    private final ReadyFile readiness;
    private final AtomicInteger exitStatus = new AtomicInteger();
    private final CountDownLatch exitRequested = new CountDownLatch(1);

    /** Whether all bundles of the distribution have had their turn to start. */
    private volatile boolean isUp;

    /** The framework's thread that starts and stops the bundles; null until they have started. */
    private volatile @Nullable Thread startLevelThread;

    private StandaloneFramework(
            StateDirectory stateDirectory, Framework framework, ClassArchive archive, LongSupplier loadAwareNanos) {
        this.framework = framework;
        this.archive = archive;
        this.loadAwareNanos = loadAwareNanos;
        this.stateDirectory = stateDirectory;
        this.readiness = new ReadyFile(stateDirectory);
    }

    /**
     * Starts the framework with the bundles of the distribution.
     *
     * @param loadAwareNanos the {@link LoadAwareClock}, which is also registered as a service for the bundles
     * @throws NodeFailure if the framework cannot start; a single bundle that fails to start is only logged
     */
    static StandaloneFramework start(NodeSettings settings, StateDirectory stateDirectory, LongSupplier loadAwareNanos)
            throws NodeFailure {
        long beginNanos = System.nanoTime();
        FrameworkFactory factory = ServiceLoader.load(FrameworkFactory.class)
                .findFirst()
                .orElseThrow(() -> new NodeFailure(
                        NodeFailure.OTHER,
                        "the distribution's lib directory has no OSGi framework; unpack the distribution" + " again"));
        Path work = stateDirectory.workDirectory();
        Map<String, String> properties = settings.frameworkProperties(work);
        Path prepared = settings.preparedCache();
        boolean isRestored = prepared != null && PreparedCache.restore(prepared, NodeSettings.cache(work));
        if (!isRestored) {
            properties.put(Constants.FRAMEWORK_STORAGE_CLEAN, Constants.FRAMEWORK_STORAGE_CLEAN_ONFIRSTINIT);
        }
        Signatures signatures = Signatures.of(properties);
        ClassArchive archive = ClassArchive.ofThisProcess();
        SharedClasses shared = SharedClasses.of(archive, properties);
        StandaloneFramework node = new StandaloneFramework(
                stateDirectory, factory.newFramework(shared.configure(properties)), archive, loadAwareNanos);
        // Start this thread now, because the node may have to exit when no thread can be started.
        Thread exitThread = new Thread(node::exitOnRequest, "carousel-exit");
        exitThread.setDaemon(true);
        exitThread.start();
        try {
            node.framework.init(node::frameworkEvent);
            BundleContext context = node.framework.getBundleContext();
            context.addFrameworkListener(node::frameworkEvent);
            node.readiness.watch(context);
            ResidentCode code = ResidentCode.install(
                    context,
                    archive.inUse(),
                    NodeSettings.cache(work),
                    NodeLog.class,
                    Logger.class,
                    Framework.class,
                    StandaloneFramework.class);
            ServiceReference<IntConsumer> exit = node.registerExit(context);
            context.registerService(
                    LongSupplier.class, loadAwareNanos, FrameworkUtil.asDictionary(Map.of("carousel.time", "own")));
            // Publish the exit status, because the watchdog service leaves the device armed if it is not 0.
            context.registerService(
                    IntSupplier.class,
                    node.exitStatus::get,
                    FrameworkUtil.asDictionary(Map.of("carousel.exit.status", true)));
            Signatures.register(context, signatures);
            InstalledFiles.register(context, settings.home());
            CompilerAdvice.register(context, settings);
            BundleInstaller bundles = new BundleInstaller(
                    context,
                    shared,
                    settings.startLevels(),
                    signatures != null && signatures.all() ? signatures : null,
                    stateDirectory);
            // The training run starts all bundles, so that the caches cover them.
            OnDemandBundles onDemand = new OnDemandBundles(archive.trainingLog() == null ? properties : Map.of());
            int top = bundles.install(settings.home().resolve("bundles"), onDemand);
            onDemand.register(context);
            onDemand.startConfigured(Path.of(context.getProperty("carousel.conf")));
            NativeBindings.watch(context);
            StandardStreams.watch(context);
            code.watchBundles(context, shared::isShared);
            node.framework.start();
            node.framework.adapt(FrameworkStartLevel.class).setStartLevel(top, event -> {
                node.startLevelThread = Thread.currentThread();
                LOGGER.info(
                        "framework up with {} bundles in {} ms",
                        context.getBundles().length,
                        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beginNanos));
                node.exitIfNoEngine(exit, bundles);
            });
        } catch (BundleException e) {
            String writeProblem = stateDirectory.writeProblem();
            if (writeProblem != null) {
                throw StateDirectory.unusable(stateDirectory.path(), writeProblem);
            }
            throw new NodeFailure(
                    NodeFailure.OTHER, "the OSGi framework cannot be started: " + BundleInstaller.reason(e));
        }
        return node;
    }

    /**
     * Blocks until the framework has stopped.
     *
     * @return the exit status of the process
     */
    int awaitExit() throws InterruptedException {
        FrameworkEvent stopEvent = framework.waitForStop(0);
        if (stopEvent.getType() != FrameworkEvent.STOPPED && exitStatus.compareAndSet(0, NodeFailure.OTHER)) {
            LOGGER.error("the OSGi framework stopped unexpectedly (event {}); restart the node", stopEvent.getType());
        }
        return exitStatus.get();
    }

    /**
     * Stops the supervised applications and then all bundles cleanly.
     *
     * @param timeoutMillis how long to wait for the bundles, excluding time in which the process waits for a CPU
     * @return the exit status of the process, which is {@link NodeFailure#OTHER} after a timeout
     */
    int stop(long timeoutMillis) throws InterruptedException {
        try {
            Training.finish(archive, framework.getBundleContext());
        } catch (IOException e) {
            LOGGER.error("The class archive cannot be completed: {}", NodeFailure.reason(e));
            exitStatus.compareAndSet(0, NodeFailure.OTHER);
        }
        drain();
        if (!stopBundles(timeoutMillis) && !interruptBlockedStop()) {
            LOGGER.error("bundles did not stop within {} ms, exiting anyway", timeoutMillis);
            exitStatus.compareAndSet(0, NodeFailure.OTHER);
        }
        return exitStatus.get();
    }

    /**
     * Interrupts a bundle that blocks a clean stop, so that the node still leaves its ring. A deployed bundle can wait
     * for the other nodes for a whole token timeout, for example to release a lock.
     *
     * @return whether all bundles have stopped
     */
    private boolean interruptBlockedStop() throws InterruptedException {
        Thread stopping = startLevelThread;
        BundleContext context = framework.getBundleContext();
        if (stopping == null || context == null || exitStatus.get() != 0) {
            return false;
        }
        try {
            // A bundle may restore the interrupt status, which must not end the waits of the next one.
            context.addBundleListener((SynchronousBundleListener) event -> {
                if (Thread.currentThread().equals(stopping)) {
                    Thread.interrupted();
                }
            });
        } catch (IllegalStateException e) {
            return awaitStop(INTERRUPTED_STOP_MILLIS); // The framework has just stopped its last bundle.
        }
        for (int i = 0; i < MAX_INTERRUPTS; i++) {
            LOGGER.warn("A bundle has not stopped in time, so the node interrupts it.");
            stopping.interrupt();
            if (awaitStop(INTERRUPTED_STOP_MILLIS)) {
                return true;
            }
        }
        return false;
    }

    /** Waits for the supervised applications. A node that fails, before or meanwhile, must exit without that delay. */
    private void drain() throws InterruptedException {
        Drain.run(framework.getBundleContext(), () -> exitStatus.get() == 0, this::announceDrain);
    }

    /** Publishes the limit for scripts that wait for the exit. The log's thread writes it, because the disk may stall. */
    private void announceDrain(long leftMillis) {
        long seconds = TimeUnit.MILLISECONDS.toSeconds(leftMillis) + 1;
        LOGGER.info(
                "The node stays in the ring for up to {} s, until its applications have stopped and its satellites"
                        + " have moved.",
                seconds);
        Runnable write = () -> {
            try {
                stateDirectory.write("stopping", seconds + "\n");
            } catch (IOException e) {
                LOGGER.warn("Cannot write the file {}/stopping: {}", stateDirectory.path(), NodeFailure.reason(e));
            }
        };
        Futures.logFailure(NodeLog.process().runAfterQueuedLines(write), LOGGER, "Announcing the stop");
    }

    /** Returns the exit status for a stop that fails. */
    int failureStatus() {
        return exitStatus.get() == 0 ? NodeFailure.OTHER : exitStatus.get();
    }

    /** Returns whether the bundles have stopped within the timeout. */
    private boolean stopBundles(long timeoutMillis) throws InterruptedException {
        try {
            framework.stop(); // This call does not block.
        } catch (BundleException e) {
            LOGGER.error("the OSGi framework failed to stop: {}", BundleInstaller.reason(e));
        } catch (OutOfMemoryError e) {
            // The framework needs a new thread to stop, but not to change its start level.
            LOGGER.warn("the OSGi framework cannot stop, so only its bundles are stopped: {}", e.getMessage());
            CountDownLatch stopped = new CountDownLatch(1);
            framework.adapt(FrameworkStartLevel.class).setStartLevel(1, event -> stopped.countDown());
            return stopped.await(Main.STOP_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        }
        return awaitStop(timeoutMillis);
    }

    private boolean awaitStop(long timeoutMillis) throws InterruptedException {
        long beginNanos = loadAwareNanos.getAsLong();
        while (framework.waitForStop(POLL_MILLIS).getType() == FrameworkEvent.WAIT_TIMEDOUT) {
            if (loadAwareNanos.getAsLong() - beginNanos >= TimeUnit.MILLISECONDS.toNanos(timeoutMillis)) {
                return false;
            }
        }
        return true;
    }

    /** Makes the bundles that provide a dump service write their state to the log. */
    void dump() {
        BundleContext context = framework.getBundleContext();
        if (context == null) {
            return; // The framework has stopped.
        }
        try {
            for (ServiceReference<Runnable> reference :
                    context.getServiceReferences(Runnable.class, "(carousel.dump=true)")) {
                Runnable dump = context.getService(reference);
                if (dump != null) {
                    dump.run();
                    context.ungetService(reference);
                }
            }
        } catch (InvalidSyntaxException e) {
            throw new AssertionError(e);
        }
    }

    /** Registers the service through which a bundle, usually the engine, exits the process with a Corosync status. */
    private ServiceReference<IntConsumer> registerExit(BundleContext context) {
        return context.registerService(
                        IntConsumer.class, this::exit, FrameworkUtil.asDictionary(Map.of("carousel.exit", true)))
                .getReference();
    }

    /**
     * Exits if the engine has not started because a bundle is missing or broken. Called after all bundles have been
     * started, including those in the deploy directory.
     */
    private void exitIfNoEngine(ServiceReference<IntConsumer> exit, BundleInstaller bundles) {
        if (exitStatus.get() != 0 || framework.getState() != Bundle.ACTIVE || isUsedByEngine(exit)) {
            return;
        }
        NodeFailure failure = new NodeFailure(
                NodeFailure.STATE_DIRECTORY,
                "The node cannot run: the engine bundle or a bundle that it needs is missing.");
        if (bundles.isComplete()) {
            LOGGER.error("{}", failure.getMessage());
        }
        failure.logExitStatus(LOGGER);
        exit(failure.exitStatus());
    }

    /** Returns whether the engine is active, which it shows by using the exit service. */
    private static boolean isUsedByEngine(ServiceReference<IntConsumer> exit) {
        Bundle[] users = exit.getUsingBundles();
        return users != null
                && Arrays.stream(users)
                        .map(user -> user.adapt(BundleWiring.class))
                        .anyMatch(wiring -> wiring != null
                                && !wiring.getCapabilities("carousel.engine").isEmpty());
    }

    /** Requests the exit. It cannot fail or block. */
    private void exit(int status) {
        exitStatus.compareAndSet(0, status);
        exitRequested.countDown();
    }

    /**
     * Waits for {@link #exit} and stops the framework, after which the main thread exits. Otherwise calls System.exit,
     * because the failure that made the node exit may also prevent the bundles from stopping. The shutdown hook then
     * waits for them with the same timeout as after SIGTERM.
     */
    private void exitOnRequest() {
        boolean hasStopped = false;
        try {
            exitRequested.await();
            drain();
            hasStopped = stopBundles(EXIT_TIMEOUT_MILLIS) && framework.getState() != Bundle.ACTIVE;
            if (!hasStopped) {
                Main.drainLog(); // At the task limit, the JVM exits without running the hook.
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            if (!hasStopped && exitRequested.getCount() == 0) {
                System.exit(exitStatus.get());
            }
        }
    }

    private void frameworkEvent(FrameworkEvent event) {
        if (event.getType() == FrameworkEvent.STARTLEVEL_CHANGED) {
            isUp = true;
        }
        Throwable cause = event.getThrowable();
        if (cause == null) {
            return;
        }
        String bundle = event.getBundle().getSymbolicName();
        switch (event.getType()) {
            case FrameworkEvent.ERROR -> LOGGER.error("bundle {}: {}", bundle, BundleInstaller.reason(cause));
            case FrameworkEvent.WARNING -> LOGGER.warn("bundle {}: {}", bundle, BundleInstaller.reason(cause));
            default -> LOGGER.debug("bundle {}: framework event {}", bundle, event.getType(), cause);
        }
        LOGGER.debug("bundle {}", bundle, cause);
        if (!isUp && cause.getCause() instanceof OutOfMemoryError) {
            // The node would otherwise lack the bundle, and with it perhaps its settings, long after the shortage.
            LOGGER.error("The node exits, because it is at its task limit or short of memory during its start.");
            exit(NodeFailure.OTHER);
        }
    }
}
