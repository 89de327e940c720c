package carousel.service.cpg.internal;

import carousel.api.CorosyncException;
import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupListener;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.GroupName;
import carousel.api.cpg.JoinRequest;
import carousel.api.cpg.RingListener;
import carousel.api.internal.SubsystemLog;
import carousel.api.internal.cpg.GroupRelay;
import carousel.api.internal.os.SharedMemory;
import carousel.api.loop.EventLoop;
import carousel.api.process.ThreadPools;
import carousel.api.service.ClusterService;
import carousel.api.totem.RingId;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.bundle.Capability;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.slf4j.Logger;

/** Implements the {@link Cpg} service (id 2), and joins listeners registered as OSGi services to their groups. */
@Component(configurationPolicy = ConfigurationPolicy.IGNORE, service = CpgComponent.class, immediate = true)
@Capability(namespace = ClusterService.NAMESPACE, attribute = "name=cpg")
public final class CpgComponent implements Cpg {
    private static final Logger LOG = SubsystemLog.of("CPG");

    private final ExecutorService pool = ThreadPools.cached("carousel-cpg");
    /** Futures complete on the shared executor, which adds threads when a callback blocks on another future. */
    private final CpgService service = new CpgService(
            ThreadPools.shared(), new ListenerBacklog(Runtime.getRuntime().maxMemory()));

    private final ServiceRegistration<ClusterService> registration;

    /** The framework property {@code carousel.state}, or null. */
    private final @Nullable String state;

    private final boolean isStateTemporary;

    /** The sessions of listeners registered as OSGi services, by OSGi service id. Guarded by itself. */
    private final Map<Object, Session> whiteboard = new HashMap<>();

    /** The source of off-heap memory, or null in a node without it. Guarded by this. */
    private @Nullable SharedMemory memory;

    @Activate
    public CpgComponent(BundleContext bundle) {
        state = bundle.getProperty("carousel.state");
        isStateTemporary = Boolean.parseBoolean(bundle.getProperty("carousel.state.temporary"));
        if (state != null) {
            service.findSupervisorState(Path.of(state));
        }
        registration = bundle.registerService(ClusterService.class, service, null);
    }

    /** Removes the service from the node and ends every session. */
    @Deactivate
    void deactivate() {
        registration.unregister();
        service.stop("The cpg service of this node stopped.", pool::shutdown);
    }

    @Override
    public CpgSession join(JoinRequest request, GroupListener listener) {
        return service.join(request, listener, executor(request));
    }

    private Executor executor(JoinRequest request) {
        EventLoop loop = request.loop();
        if (loop != null) {
            return inlineExecutor(loop);
        }
        Executor executor = request.executor();
        return executor == null ? pool : executor;
    }

    /**
     * Returns an executor that runs a task inline when called on the event loop, and otherwise submits it to the event
     * loop.
     */
    static Executor inlineExecutor(EventLoop loop) {
        return task -> {
            if (loop.inEventLoop()) {
                task.run();
            } else {
                loop.execute(task);
            }
        };
    }

    @Override
    public AutoCloseable trackRing(Executor executor, RingListener listener) {
        return service.trackRing(executor, listener);
    }

    @Override
    public CompletableFuture<SortedMap<GroupName, List<GroupMember>>> groups() {
        return service.groups();
    }

    @Override
    public CompletableFuture<List<GroupMember>> members(GroupName group) {
        return service.members(group);
    }

    @Override
    public Set<Integer> nodesWithoutSupervisorState(RingId ring) {
        return service.nodesWithoutSupervisorState(ring);
    }

    @Override
    public Optional<Path> dataDirectory() {
        if (state == null) {
            throw new IllegalStateException(
                    "This node has no data directory. Set the framework property carousel.state to one.");
        }
        return isStateTemporary ? Optional.empty() : Optional.of(Path.of(state));
    }

    @Reference(policy = ReferencePolicy.DYNAMIC, cardinality = ReferenceCardinality.OPTIONAL)
    synchronized void bindMemory(SharedMemory added) {
        memory = added;
        service.memory().setAllocator(added::allocate);
    }

    synchronized void unbindMemory(SharedMemory removed) {
        if (removed.equals(memory)) { // a replacement is bound before its predecessor is unbound
            memory = null;
            service.memory().setAllocator(null);
        }
    }

    @Reference(
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            cardinality = ReferenceCardinality.MULTIPLE,
            updated = "updatedListener",
            unbind = "unbindListener",
            target = "(" + Cpg.GROUP_PROPERTY + "=*)")
    void bindListener(GroupListener listener, Map<String, Object> properties) {
        Object group = properties.get(Cpg.GROUP_PROPERTY);
        if (!(group instanceof String name)) {
            LOG.error(
                    "Ignoring a group listener: its property {} is {}, expected a single string",
                    Cpg.GROUP_PROPERTY,
                    group);
            return;
        }
        try {
            Session session = service.join(JoinRequest.of(name), listener, pool);
            synchronized (whiteboard) {
                whiteboard.put(serviceId(properties), session);
            }
        } catch (CorosyncException e) {
            LOG.error("A group listener cannot join group {}: {}", name, e.getMessage());
        }
    }

    /** Moves the listener to another group if its group property changed. Other property changes have no effect. */
    void updatedListener(GroupListener listener, Map<String, Object> properties) {
        Session session;
        synchronized (whiteboard) {
            session = whiteboard.get(serviceId(properties));
        }
        Object group = properties.get(Cpg.GROUP_PROPERTY);
        if (session != null && session.group().equals(group)) {
            return;
        }
        unbindListener(listener, properties);
        bindListener(listener, properties);
    }

    void unbindListener(GroupListener listener, Map<String, Object> properties) {
        Session session;
        synchronized (whiteboard) {
            session = whiteboard.remove(serviceId(properties));
        }
        if (session != null) {
            session.mailbox.clear(); // the listener's bundle may have stopped
            session.close();
        }
    }

    private static Object serviceId(Map<String, Object> properties) {
        return Objects.requireNonNull(properties.get(Constants.SERVICE_ID), Constants.SERVICE_ID);
    }

    /**
     * Publishes the API once the outer component is active. Users of the {@link GroupRelay} also need {@link Cpg}, which
     * they could not get during that activation. No registration may also name an internal class: the framework would
     * hide it from a caller that has its own copy of that class, such as a test with this bundle on its class path.
     */
    @Component(
            configurationPolicy = ConfigurationPolicy.IGNORE,
            service = {})
    @Capability(namespace = "osgi.service", attribute = "objectClass:List<String>=\"carousel.api.cpg.Cpg\"")
    @Capability(
            namespace = "osgi.service",
            attribute = "objectClass:List<String>=\"carousel.api.internal.cpg.GroupRelay\"")
    public static final class Publisher {
        private final ServiceRegistration<Cpg> cpg;
        private final ServiceRegistration<GroupRelay> relay;

        @Activate
        public Publisher(BundleContext bundle, @Reference CpgComponent component) {
            cpg = bundle.registerService(Cpg.class, component, null);
            relay = bundle.registerService(GroupRelay.class, component.service.relay(), null);
        }

        @Deactivate
        void deactivate() {
            relay.unregister();
            cpg.unregister();
        }
    }
}
