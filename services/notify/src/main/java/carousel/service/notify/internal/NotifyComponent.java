package carousel.service.notify.internal;

import carousel.api.cmap.Cmap;
import carousel.api.config.ClusterConfiguration;
import carousel.api.internal.diagnosis.ProblemListener;
import carousel.api.node.Node;
import carousel.api.process.DaemonThreads;
import carousel.api.process.ThreadPools;
import carousel.api.quorum.Quorum;
import carousel.common.log.Futures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends notifications while {@code etc/carousel.notify.cfg} exists. A change of the file keeps the queued events. */
@Component(
        service = {},
        immediate = true,
        configurationPid = NotifySettings.PID,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class NotifyComponent {
    private static final Logger LOG = LoggerFactory.getLogger("NOTIFY");
    private static final Path HOST_NAME = Path.of("/proc/sys/kernel/hostname");
    private static final long IDLE_THREAD_SECONDS = 60;

    /** How long a stop waits for all receivers together. A node's last events arise just before it stops. */
    private static final Duration LAST_DELIVERIES = Duration.ofSeconds(2);

    /**
     * The last sequence number of each receiver. It is static because OSGi recreates the component when a service
     * that it needs restarts.
     */
    private static final Map<String, AtomicLong> SEQUENCES = new ConcurrentHashMap<>();

    /** @param kind the name of the receiver in the settings */
    private record Subscription(ReceiverKind kind, String name, DeliveryQueue outbox) {}

    private final BundleContext context;
    private final Node node;
    private final Cmap cmap;
    private final Quorum quorum;
    private final EngineBoots engineBoots;

    /** Keeps file access and name lookups off the event loop. Tasks that arrive after the shutdown are discarded. */
    private final Executor executor = this::executeUnlessStopped;

    private final ExecutorService threads =
            ThreadPools.upTo(Integer.MAX_VALUE, NotifyComponent::newThread, Duration.ofSeconds(IDLE_THREAD_SECONDS));

    // Guarded by this.
    private NotifySettings settings;
    private @Nullable LocalNode localNode;
    private final List<Subscription> subscriptions = new ArrayList<>();

    /** The undelivered events by receiver, while the receiver has no queue. */
    private final Map<String, List<Notification>> undelivered = new HashMap<>();

    private @Nullable ClusterWatch watch;
    private @Nullable FaultWatch faultWatch;
    private @Nullable ServiceRegistration<ProblemListener> problemListener;
    private boolean isClosed;

    /** Starts the receivers. The component is active only while a node is running. */
    @Activate
    public NotifyComponent(
            BundleContext context,
            Map<String, Object> properties,
            @Reference Node node,
            @Reference Cmap cmap,
            @Reference Quorum quorum) {
        this.settings = read(properties);
        this.context = context;
        this.node = node;
        this.cmap = cmap;
        this.quorum = quorum;
        String state = context.getProperty("carousel.state");
        this.engineBoots = new EngineBoots(
                state == null
                        ? context.getDataFile(EngineBoots.FILE_NAME).toPath()
                        : Path.of(state, EngineBoots.FILE_NAME),
                InstantSource.system());
        Futures.logFailureAtDebug(
                node.configuration().thenAccept(configuration -> executor.execute(() -> begin(configuration))),
                LOG,
                "Reading the node's configuration");
    }

    private static NotifySettings read(Map<String, Object> properties) {
        NotifySettings settings = NotifySettings.of(properties);
        settings.problems().forEach(problem -> LOG.error("etc/carousel.notify.cfg: {}.", problem));
        return settings;
    }

    /** Replaces the receivers. Each new receiver gets the events that its predecessor has not accepted. */
    @Modified
    synchronized void modified(Map<String, Object> properties) {
        stopWatching();
        subscriptions.forEach(subscription ->
                undelivered.put(subscription.name(), subscription.outbox().handOver()));
        subscriptions.clear();
        settings = read(properties);
        if (localNode != null) {
            startWatching(localNode);
        }
        // A mistake in the file can disable a receiver, which then gets its events after the correction.
        if (settings.problems().isEmpty()) {
            dropUndelivered("it is no longer a receiver");
        }
    }

    private void dropUndelivered(String reason) {
        undelivered.forEach((name, events) -> {
            if (!events.isEmpty()) {
                LOG.warn("Dropped {} events for {} because {}.", events.size(), name, reason);
            }
        });
        undelivered.clear();
    }

    private void executeUnlessStopped(Runnable task) {
        try {
            threads.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("Dropped a task, because the notification service has stopped");
        }
    }

    private static Thread newThread(Runnable task) {
        Thread thread = DaemonThreads.named("carousel-notify").newThread(task);
        thread.setUncaughtExceptionHandler((failed, e) -> LOG.error("Notifications could not be started.", e));
        return thread;
    }

    private synchronized void begin(ClusterConfiguration configuration) {
        if (isClosed) {
            return;
        }
        localNode = new LocalNode(hostName(), configuration.local().nodeId());
        startWatching(localNode);
    }

    private void startWatching(LocalNode local) {
        subscribeReceivers(local);
        NotifySettings current = settings;
        List<Subscription> all = List.copyOf(subscriptions);
        HostNameResolver names = new HostNameResolver(
                settings.looksUpNames() ? HostNameResolver::reverseLookup : UnaryOperator.identity(),
                executor,
                HostNameResolver.DEFAULT_TIMEOUT);
        BiConsumer<ClusterEvent, Instant> listener = (event, time) -> all.stream()
                .filter(subscription -> current.selects(subscription.kind(), event.type()))
                .forEach(subscription -> subscription.outbox().add(event, time));
        watch = new ClusterWatch(cmap, quorum, local, names::of, executor, listener);
        if (all.stream().anyMatch(subscription -> settings.selects(subscription.kind(), EventType.FAULT))) {
            faultWatch = new FaultWatch(node, local, listener);
        }
        // A failed delivery is only logged. As a problem, it would cause further events for the failing receiver.
        if (all.stream().anyMatch(subscription -> settings.selects(subscription.kind(), EventType.PROBLEM))) {
            problemListener = context.registerService(
                    ProblemListener.class,
                    change -> listener.accept(new ClusterEvent.ProblemUpdate(local, change), Instant.now()),
                    null);
        }
    }

    private void subscribeReceivers(LocalNode local) {
        if (settings.isLogged()) {
            subscribe(ReceiverKind.LOG, "", new LogReceiver());
        }
        if (settings.isPrinted()) {
            subscribe(ReceiverKind.STDOUT, "", new OutputReceiver());
        }
        if (settings.hasTraps()) {
            for (NotifySettings.Manager manager :
                    new LinkedHashSet<>(settings.snmp().managers())) {
                subscribe(
                        ReceiverKind.SNMP,
                        " " + manager.host() + ":" + manager.port(),
                        new SnmpReceiver(local, manager, settings.snmp(), engineBoots));
            }
        }
        if (!settings.dbus().isEmpty()) {
            subscribe(ReceiverKind.DBUS, "", new DbusReceiver(settings.dbus().equals("system") ? "" : settings.dbus()));
        }
        if (settings.webhook() != null) {
            subscribe(ReceiverKind.WEBHOOK, "", new WebhookReceiver(settings.webhook(), settings.secret()));
        }
        if (!settings.command().isEmpty()) {
            subscribe(
                    ReceiverKind.COMMAND, "", new CommandReceiver(settings.command(), CommandReceiver.DEFAULT_TIMEOUT));
        }
    }

    private void subscribe(ReceiverKind kind, String nameSuffix, NotificationReceiver receiver) {
        String name = kind.label() + nameSuffix;
        AtomicLong sequence = SEQUENCES.computeIfAbsent(name, key -> new AtomicLong());
        DeliveryQueue outbox =
                new DeliveryQueue(name, receiver, sequence::incrementAndGet, DeliveryQueue.Timing.DEFAULT, LOG);
        outbox.takeOver(Objects.requireNonNullElse(undelivered.remove(name), List.of()));
        subscriptions.add(new Subscription(kind, name, outbox));
    }

    /** Returns the result of gethostname(2), as {@code corosync-notifyd} does. */
    private static String hostName() {
        try {
            return Files.readString(HOST_NAME).strip();
        } catch (IOException e) {
            return "localhost";
        }
    }

    @Deactivate
    synchronized void deactivate() {
        isClosed = true;
        stopWatching();
        long deadlineNanos = System.nanoTime() + LAST_DELIVERIES.toNanos();
        subscriptions.forEach(subscription -> subscription.outbox().awaitDelivery(deadlineNanos));
        threads.shutdown();
        subscriptions.forEach(subscription -> subscription.outbox().close());
        dropUndelivered("notifications are stopping");
    }

    private void stopWatching() {
        if (watch != null) {
            watch.close();
            watch = null;
        }
        if (faultWatch != null) {
            faultWatch.close();
            faultWatch = null;
        }
        if (problemListener != null) {
            problemListener.unregister();
            problemListener = null;
        }
    }
}
