package carousel.framework;

import carousel.api.config.ConfigurationException;
import carousel.api.internal.ExitStatus;
import carousel.api.internal.config.ConfigurationReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.ServiceLoader;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkEvent;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.connect.ConnectFrameworkFactory;
import org.osgi.framework.connect.ModuleConnector;
import org.osgi.framework.launch.Framework;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.osgi.framework.startlevel.FrameworkStartLevel;
import org.osgi.framework.wiring.FrameworkWiring;

/** The OSGi framework of one node in this JVM. Each start of a node creates a new instance. */
public final class NodeFramework {
    /**
     * The packages that bundles always import from the class path, for {@link Identity#shared}. SLF4J is also exported
     * as version 1.7, which older bundles import.
     */
    public static final String PACKAGES = "sun.misc,org.slf4j;version=\"1.7.36\",org.slf4j;version=\"2.0.20\","
            + "org.slf4j.event;version=\"2.0.20\",org.slf4j.helpers;version=\"1.7.36\",org.slf4j.helpers;version=\"2.0.20\","
            + "org.slf4j.spi;version=\"1.7.36\",org.slf4j.spi;version=\"2.0.20\"";

    private static final long MIN_START_TIMEOUT_MILLIS = 30_000;
    private static final long MIN_STOP_TIMEOUT_MILLIS = 15_000;
    private static final long POLL_MILLIS = 20;
    private static final int NO_STATUS = -1;

    /**
     * Identifies the node to run.
     *
     * @param name the node's name in its configuration, or null to find it by host name or address, as Corosync does
     * @param configuration the path of its {@code corosync.conf}
     * @param state the node's state directory, which outlives the framework
     * @param isStateTemporary whether the application has chosen to keep its data in memory instead of in that
     *     directory
     * @param shared the packages that bundles import from the class path, in {@code Export-Package} syntax
     */
    public record Identity(
            @Nullable String name, Path configuration, Path state, boolean isStateTemporary, String shared) {
        /** Creates the identity of a node that keeps its data in its state directory. */
        public Identity(@Nullable String name, Path configuration, Path state, String shared) {
            this(name, configuration, state, false, shared);
        }

        @Override
        public String toString() {
            return name == null ? "the node of " + configuration : name;
        }
    }

    /**
     * A bundle to install.
     *
     * @param location the bundle's OSGi location
     * @param startLevel the OSGi start level, 1 or higher
     * @param staysResolved whether the bundle does not start with the framework, as a fragment cannot
     */
    public record BundleSpec(String location, int startLevel, boolean staysResolved) {}

    private final Framework framework;
    private final Identity identity;
    private final long startTimeoutMillis;
    private final long stopTimeoutMillis;
    private final AtomicInteger exitStatus = new AtomicInteger(NO_STATUS);
    private final ConcurrentLinkedQueue<String> errors = new ConcurrentLinkedQueue<>();
    private volatile String failureReason = "see its SLF4J log for the reason";

    private NodeFramework(Identity identity, Framework framework, Duration timeout) {
        startTimeoutMillis = Math.max(MIN_START_TIMEOUT_MILLIS, timeout.toMillis());
        stopTimeoutMillis = Math.max(MIN_STOP_TIMEOUT_MILLIS, timeout.toMillis());
        this.identity = identity;
        this.framework = framework;
    }

    /** Starts the framework with the shortest timeouts. */
    public static NodeFramework start(
            Identity identity,
            List<BundleSpec> bundles,
            @Nullable ModuleConnector connector,
            Consumer<BundleContext> preparation)
            throws InterruptedException {
        return start(identity, bundles, connector, preparation, Duration.ZERO);
    }

    /**
     * Starts the framework and blocks until all bundles have started.
     *
     * @param connector provides the bundles that are not files, or null if there are none
     * @param preparation called with the system bundle's context before any bundle is installed
     * @param timeout the time that the bundles have to start, at least 30 seconds, and to stop, at least 15 seconds
     * @throws IllegalStateException if the framework or a bundle does not start; the message gives the reason
     */
    public static NodeFramework start(
            Identity identity,
            List<BundleSpec> bundles,
            @Nullable ModuleConnector connector,
            Consumer<BundleContext> preparation,
            Duration timeout)
            throws InterruptedException {
        Map<String, String> properties = new HashMap<>();
        properties.put("carousel.embedded", "true");
        properties.put("carousel.conf", identity.configuration().toString());
        if (identity.name() != null) {
            properties.put("carousel.node", identity.name());
        }
        properties.put("carousel.state", identity.state().toString());
        properties.put("carousel.state.temporary", Boolean.toString(identity.isStateTemporary()));
        properties.put("carousel.home", identity.state().toString());
        properties.put(
                Constants.FRAMEWORK_STORAGE, identity.state().resolve("cache").toString());
        properties.put(Constants.FRAMEWORK_STORAGE_CLEAN, Constants.FRAMEWORK_STORAGE_CLEAN_ONFIRSTINIT);
        properties.put(Constants.FRAMEWORK_SYSTEMPACKAGES_EXTRA, identity.shared());
        properties.put(Constants.FRAMEWORK_BEGINNING_STARTLEVEL, "1");
        properties.put("felix.log.level", "0");
        // The JVM belongs to the application and may host several frameworks. Do not change its global state, and do
        // not load classes from its class path implicitly.
        properties.put("felix.service.urlhandlers", "false");
        properties.put("felix.resolver.parallelism", "1"); // Resolver threads would outlive the framework by a minute.
        properties.put("felix.bootdelegation.implicit", "false");
        properties.put(Constants.FRAMEWORK_BOOTDELEGATION, "jdk.*"); // For Netty's Java Flight Recorder events.
        NodeFramework node = new NodeFramework(identity, factory().newFramework(properties, connector), timeout);
        boolean started = false;
        try {
            node.run(bundles, preparation);
            started = true;
        } catch (BundleException e) {
            throw new IllegalStateException("The framework of " + identity + " failed to start: " + e.getMessage(), e);
        } finally {
            if (!started) {
                node.stop();
            }
        }
        return node;
    }

    private static ConnectFrameworkFactory factory() {
        return ServiceLoader.load(ConnectFrameworkFactory.class, NodeFramework.class.getClassLoader())
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(
                        "No OSGi framework is on the class path, expected org.apache.felix.framework 7."));
    }

    private void run(List<BundleSpec> bundles, Consumer<BundleContext> preparation)
            throws BundleException, InterruptedException {
        framework.init(this::frameworkEvent);
        BundleContext context = framework.getBundleContext();
        context.addFrameworkListener(this::frameworkEvent);
        context.registerService(
                IntConsumer.class, this::exit, FrameworkUtil.asDictionary(Map.of("carousel.exit", true)));
        preparation.accept(context);
        int top = 1;
        Map<Bundle, BundleSpec> installed = new HashMap<>();
        for (BundleSpec spec : bundles) {
            Bundle bundle = context.installBundle(spec.location());
            bundle.adapt(BundleStartLevel.class).setStartLevel(spec.startLevel());
            installed.put(bundle, spec);
            top = Math.max(top, spec.startLevel());
        }
        // Resolving all bundles together is faster than resolving each when it starts.
        framework.adapt(FrameworkWiring.class).resolveBundles(installed.keySet());
        for (Map.Entry<Bundle, BundleSpec> entry : installed.entrySet()) {
            if (!entry.getValue().staysResolved()) {
                entry.getKey().start(Bundle.START_ACTIVATION_POLICY);
            }
        }
        framework.start();
        CountDownLatch up = new CountDownLatch(1);
        framework.adapt(FrameworkStartLevel.class).setStartLevel(top, event -> up.countDown());
        await(
                up,
                startTimeoutMillis,
                "The bundles of " + identity + " did not start within " + startTimeoutMillis + " ms.");
        if (!errors.isEmpty()) {
            throw new IllegalStateException("Some bundles of " + identity + " failed to start: " + errors);
        }
    }

    /**
     * Waits for a step of the node's startup.
     *
     * @param timeoutMessage the first sentence of the exception message for a timeout
     * @throws IllegalStateException on timeout, or if the node has exited by itself
     */
    public void await(CountDownLatch event, long timeoutMillis, String timeoutMessage) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        while (!event.await(POLL_MILLIS, TimeUnit.MILLISECONDS) && exitStatus().isEmpty()) {
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new IllegalStateException(timeoutMessage + (errors.isEmpty() ? "" : " " + errors));
            }
        }
        if (exitStatus().isPresent()) {
            throw new IllegalStateException("Node " + identity + " exited during startup with status "
                    + exitStatus().getAsInt() + ": " + failureReason + ".");
        }
    }

    /** Stops the node as after a fatal error, without blocking. */
    public void abort() {
        exit(ExitStatus.FATAL);
    }

    private void exit(int status) {
        if (status == ExitStatus.CONFIGURATION) {
            findFailureReason();
        }
        exitStatus.compareAndSet(NO_STATUS, status);
        try {
            framework.stop(); // This call does not block.
        } catch (BundleException e) {
            errors.add("The framework failed to stop: " + e.getMessage());
        }
    }

    /**
     * Determines why the node exited by reading its configuration again. The node logs configuration errors but does
     * not pass them to this class.
     */
    private void findFailureReason() {
        ConfigurationReader reader = new NodeServices(this::context).find(ConfigurationReader.class);
        if (reader == null) {
            return;
        }
        try {
            reader.read(identity.configuration(), identity.name());
        } catch (ConfigurationException e) {
            failureReason = String.valueOf(e.getMessage()).strip().replaceAll("\\.$", "");
        }
    }

    private void frameworkEvent(FrameworkEvent event) {
        Throwable cause = event.getThrowable();
        if (event.getType() == FrameworkEvent.ERROR && cause != null) {
            errors.add(event.getBundle().getSymbolicName() + ": " + cause.getMessage());
        }
    }

    /** Returns the system bundle's context, or null if the framework is not running. */
    public @Nullable BundleContext context() {
        return framework.getState() == Bundle.ACTIVE || framework.getState() == Bundle.STARTING
                ? framework.getBundleContext()
                : null;
    }

    /** Returns the exit status if the node has exited by itself. */
    public OptionalInt exitStatus() {
        int status = exitStatus.get();
        return status == NO_STATUS ? OptionalInt.empty() : OptionalInt.of(status);
    }

    /** Returns the errors that the framework reported for bundles. */
    public List<String> errors() {
        return List.copyOf(errors);
    }

    /**
     * Stops all bundles cleanly and blocks until they have stopped, for up to the timeout of {@link #start}.
     *
     * @throws IllegalStateException if they do not stop
     */
    public void stop() throws InterruptedException {
        try {
            framework.stop();
        } catch (BundleException e) {
            throw new IllegalStateException("The framework of " + identity + " failed to stop: " + e.getMessage(), e);
        } catch (OutOfMemoryError e) {
            stopBundlesWithoutNewThread();
            return;
        }
        if (framework.waitForStop(stopTimeoutMillis).getType() == FrameworkEvent.WAIT_TIMEDOUT) {
            throw notStopped();
        }
    }

    /** The framework needs a new thread to stop, but not to change its start level. */
    private void stopBundlesWithoutNewThread() throws InterruptedException {
        CountDownLatch stopped = new CountDownLatch(1);
        framework.adapt(FrameworkStartLevel.class).setStartLevel(1, event -> stopped.countDown());
        boolean hasStopped = stopped.await(stopTimeoutMillis, TimeUnit.MILLISECONDS);
        retryStopLater();
        if (!hasStopped) {
            throw notStopped();
        }
    }

    /** The framework's own threads keep the JVM alive until it has stopped. */
    private void retryStopLater() {
        CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, Runnable::run).execute(() -> {
            try {
                framework.stop();
            } catch (BundleException e) {
                errors.add("The framework failed to stop: " + e.getMessage());
            } catch (OutOfMemoryError e) {
                retryStopLater();
            }
        });
    }

    private IllegalStateException notStopped() {
        return new IllegalStateException(
                "The bundles of " + identity + " did not stop within " + stopTimeoutMillis + " ms.");
    }
}
