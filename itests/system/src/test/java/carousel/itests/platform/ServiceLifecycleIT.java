package carousel.itests.platform;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertNotEquals;
import static org.junit.Assert.assertTrue;

import carousel.api.cmap.Cmap;
import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapMap;
import carousel.api.cmap.CmapTrack;
import carousel.api.cmap.CmapValue;
import carousel.api.cpg.Cpg;
import carousel.api.internal.maglev.Backend;
import carousel.api.internal.maglev.DataPlane;
import carousel.api.internal.maglev.ForwardingState;
import carousel.api.internal.maglev.LoadBalancer;
import carousel.api.internal.maglev.Verdict;
import carousel.api.quorum.Quorum;
import carousel.api.sam.ApplicationStatus;
import carousel.api.sam.Sam;
import carousel.itests.fixture.Await;
import carousel.itests.fixture.Essential;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import javax.inject.Inject;
import org.junit.After;
import org.junit.Before;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.runner.RunWith;
import org.ops4j.pax.exam.Configuration;
import org.ops4j.pax.exam.Option;
import org.ops4j.pax.exam.spi.reactors.ExamReactorStrategy;
import org.ops4j.pax.exam.spi.reactors.PerClass;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;

/** Each service arrives at a node that has started without it, is updated, and leaves. The ring keeps its members. */
@RunWith(NodeExam.class)
@ExamReactorStrategy(PerClass.class)
public class ServiceLifecycleIT {
    private static final String SECTIONS = """
            sam {
                application {
                    name: shop
                    command: sleep 600
                    restart_delay: 0
                }
            }
            maglev {
                tunnel.1: 192.0.2.1
                vip.web.addr: 192.0.2.10
                vip.web.port: 80
                pool.web.backends: 127.0.0.2 127.0.0.3
            }
            """;

    private enum Service {
        CPG(Cpg.class),
        QUORUM(Quorum.class),
        CMAP(Cmap.class),
        SAM(Sam.class),
        MAGLEV(LoadBalancer.class);

        final String bundle = "carousel.service." + name().toLowerCase(Locale.ROOT);
        final Class<?> api;

        Service(Class<?> api) {
            this.api = api;
        }
    }

    @Inject
    private BundleContext context;

    private ExamNode node;

    /** The process of the supervised application, or null before its start. */
    private ProcessHandle application;

    @Configuration
    public Option[] configuration() throws IOException {
        return ExamOptions.node(
                ExamOptions.plan(2),
                (id, text) -> id == 1 ? text + SECTIONS : text,
                Stream.of(Service.values()).map(service -> service.bundle).toList());
    }

    @Before
    public void startPeer() throws InterruptedException {
        node = new ExamNode(context);
    }

    @After
    public void removeServices() throws Exception {
        for (Service service : List.of(Service.MAGLEV, Service.SAM, Service.CMAP, Service.QUORUM, Service.CPG)) {
            for (Bundle bundle : node.bundles(service.bundle)) {
                bundle.uninstall();
            }
        }
        endApplication();
    }

    @Test
    @Category(Essential.class)
    public void cpgThroughTheShell() throws Exception {
        arriveUpdateAndLeave(Service.CPG, Way.SHELL);
    }

    @Test
    @Category(Essential.class)
    public void quorumThroughTheShell() throws Exception {
        arriveUpdateAndLeave(Service.QUORUM, Way.SHELL);
    }

    @Test
    @Category(Essential.class)
    public void cmapThroughTheShell() throws Exception {
        arriveUpdateAndLeave(Service.CMAP, Way.SHELL);
    }

    @Test
    @Category(Essential.class)
    public void samThroughTheShell() throws Exception {
        arriveUpdateAndLeave(Service.SAM, Way.SHELL);
    }

    @Test
    @Category(Essential.class)
    public void maglevThroughTheShell() throws Exception {
        arriveUpdateAndLeave(Service.MAGLEV, Way.SHELL);
    }

    @Test
    public void allThroughTheDirectory() throws Exception {
        for (Service service : Service.values()) {
            arriveUpdateAndLeave(service, Way.DIRECTORY);
        }
    }

    /** This way itself needs process groups and quorum. */
    @Test
    public void othersThroughTheCluster() throws Exception {
        for (Service service : EnumSet.range(Service.CMAP, Service.MAGLEV)) {
            arriveUpdateAndLeave(service, Way.CLUSTER);
        }
    }

    @Test
    public void fileReplacesTheVersionOfTheDistributionUntilItIsDeleted() throws Exception {
        for (Service service : Service.values()) {
            node.restore(service.bundle);
            String shipped = node.bundle(service.bundle).getVersion().toString();
            node.deployCopy(Way.DIRECTORY, service.bundle, "92.0.0");
            assertWorks(service);
            Way.DIRECTORY.remove(node.state(), service.bundle);
            Await.untilAsserted("the distribution's version runs again", () -> {
                Bundle bundle = node.bundle(service.bundle);
                assertEquals(shipped, bundle.getVersion().toString());
                assertEquals(Bundle.ACTIVE, bundle.getState());
            });
            assertWorks(service);
        }
    }

    private void arriveUpdateAndLeave(Service service, Way way) throws Exception {
        System.out.println("Testing " + service.bundle + " through " + way);
        for (Service needed : EnumSet.range(Service.CPG, Service.CMAP)) {
            if (needed.compareTo(service) < 0) {
                node.restore(needed.bundle);
            }
        }
        assertFalse(node.has(service.api));
        node.deployCopy(way, service.bundle, "90.0.0");
        assertWorks(service);
        node.deployCopy(way, service.bundle, "91.0.0");
        assertWorks(service);
        node.remove(way, service.bundle);
        assertFalse(node.has(service.api));
        assertFalse(node.status().services().containsValue(service.bundle.replaceFirst(".*[.]", "")));
        if (service == Service.SAM) {
            assertTrue("the application waits for the next supervisor", application.isAlive());
            endApplication();
        }
        node.cluster().awaitRing();
    }

    private void assertWorks(Service service) throws Exception {
        node.cluster().awaitRing();
        switch (service) {
            case CPG -> exchangeMessages();
            case QUORUM -> followTheMembership();
            case CMAP -> storeAndTrackAKey();
            case SAM -> restartTheApplication();
            case MAGLEV -> disableABackend();
        }
    }

    private void exchangeMessages() throws Exception {
        try (GroupTraffic traffic = new GroupTraffic(node.cluster())) {
            traffic.awaitFlow("cpg runs");
            traffic.assertComplete();
        }
    }

    private void followTheMembership() throws Exception {
        Bundle peerEngine = Stream.of(node.cluster().node(2).context().getBundles())
                .filter(bundle -> "carousel.engine".equals(bundle.getSymbolicName()))
                .findFirst()
                .orElseThrow();
        node.cluster().awaitQuorum(1, true);
        peerEngine.stop();
        try {
            node.cluster().awaitQuorum(1, false);
        } finally {
            peerEngine.start();
        }
        node.cluster().awaitQuorum(1, true);
    }

    private void storeAndTrackAKey() throws Exception {
        Cmap cmap = node.service(Cmap.class);
        CmapValue value = CmapValue.of(UUID.randomUUID().toString());
        CompletableFuture<CmapValue> tracked = new CompletableFuture<>();
        CmapTrack track = cmap.track(
                CmapMap.ICMAP,
                "shop.order",
                EnumSet.allOf(CmapEvent.Kind.class),
                event -> tracked.complete(event.newValue()));
        Await.result("the key is set", cmap.set(CmapMap.ICMAP, "shop.order", value));
        assertEquals(value, Await.result("the listener is called", tracked));
        track.close();
        assertEquals(value, Await.result("the key is read", cmap.get(CmapMap.ICMAP, "shop.order")));
        assertEquals(
                CmapValue.of("joined"),
                Await.result("the peer's key is read", cmap.get(CmapMap.ICMAP, "runtime.members.2.status")));
    }

    /** A new supervisor must take over the running process, and notice when it dies. */
    private void restartTheApplication() throws Exception {
        ProcessHandle running = awaitApplication();
        if (application != null) {
            assertEquals("the application keeps its process", application, running);
        }
        running.destroyForcibly();
        Await.untilAsserted("the application is restarted", () -> assertNotEquals(running, awaitApplication()));
        application = awaitApplication();
    }

    private ProcessHandle awaitApplication() throws Exception {
        CompletableFuture<ProcessHandle> process = new CompletableFuture<>();
        Await.untilAsserted("the application runs", () -> {
            ApplicationStatus shop =
                    node.service(Sam.class).applications().get().get(0);
            assertEquals(shop.toString(), ApplicationStatus.State.RUNNING, shop.state());
            process.complete(ProcessHandle.of(shop.processId()).orElseThrow());
        });
        return process.get();
    }

    private void endApplication() throws Exception {
        if (application != null) {
            application.destroyForcibly();
            Await.result("the application has exited", application.onExit());
            application = null;
        }
    }

    /** The kernel's planes need root, so the test registers one and checks the settings that it receives. */
    private void disableABackend() throws Exception {
        RecordingPlane plane = new RecordingPlane();
        var registration = context.registerService(DataPlane.class, plane, null);
        try {
            plane.await(List.of(Backend.State.UP, Backend.State.UP));
            Await.result(
                    "the backend is disabled", node.service(LoadBalancer.class).disable("127.0.0.2"));
            plane.await(List.of(Backend.State.DOWN, Backend.State.UP));
            Await.result(
                    "the backend is enabled", node.service(LoadBalancer.class).enable("127.0.0.2"));
            plane.await(List.of(Backend.State.UP, Backend.State.UP));
        } finally {
            registration.unregister();
        }
    }

    private static final class RecordingPlane implements DataPlane {
        private volatile ForwardingState installed;

        void await(List<Backend.State> backends) throws InterruptedException {
            Await.untilAsserted("the plane has the backends " + backends, () -> {
                ForwardingState state = installed;
                assertEquals("192.0.2.10", state.addresses().get(0).address().getHostAddress());
                assertEquals(
                        backends,
                        state.pools().get("web").backends().stream()
                                .map(Backend::state)
                                .toList());
            });
        }

        @Override
        public String name() {
            return "recording";
        }

        @Override
        public void install(ForwardingState state) {
            installed = state;
        }

        @Override
        public Map<String, Long> counters() {
            return Map.of();
        }

        @Override
        public Verdict trace(ByteBuffer packet) {
            return new Verdict.Passed();
        }
    }
}
