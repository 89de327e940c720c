package carousel.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.Constants;
import org.osgi.framework.SynchronousBundleListener;
import org.osgi.framework.launch.Framework;
import org.osgi.framework.launch.FrameworkFactory;

@Timeout(120)
class OnDemandBundlesTest {
    private final Map<String, String> properties = new HashMap<>(Map.of(
            "carousel.on-demand.all", "providers",
            "carousel.on-demand.lz4", "lz4 lz4hc",
            "carousel.on-demand.zstd", "zstd"));

    @TempDir
    Path directory;

    private Framework framework;
    private BundleContext system;

    @BeforeEach
    void createFramework() throws Exception {
        framework = ServiceLoader.load(FrameworkFactory.class)
                .findFirst()
                .orElseThrow()
                .newFramework(Map.of(
                        Constants.FRAMEWORK_STORAGE, directory.resolve("cache").toString()));
        framework.init();
        system = framework.getBundleContext();
    }

    /** Starts a framework in which all bundles are marked as started, as they are in the prebuilt bundle cache. */
    private void start(Path configuration) throws Exception {
        OnDemandBundles onDemand = new OnDemandBundles(properties);
        for (String name : List.of("core", "lz4", "zstd")) {
            Bundle bundle = system.installBundle(name, jar(name));
            bundle.start();
            onDemand.postpone(bundle);
        }
        onDemand.register(system);
        onDemand.startConfigured(configuration);
        framework.start();
    }

    private void start(String configuration) throws Exception {
        start(Files.writeString(directory.resolve("corosync.conf"), configuration));
    }

    @AfterEach
    void stop() throws Exception {
        framework.stop();
        framework.waitForStop(0);
    }

    private static InputStream jar(String name) throws Exception {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
        manifest.getMainAttributes().putValue(Constants.BUNDLE_MANIFESTVERSION, "2");
        manifest.getMainAttributes().putValue(Constants.BUNDLE_SYMBOLICNAME, name);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        new JarOutputStream(bytes, manifest).close();
        return new ByteArrayInputStream(bytes.toByteArray());
    }

    @SuppressWarnings("unchecked") // The launcher registers a Consumer<String>.
    private void demand(String mode, String text) throws Exception {
        String filter = "(carousel.demand=" + mode + ")";
        system.getService(system.getServiceReferences(Consumer.class, filter)
                        .iterator()
                        .next())
                .accept(text);
    }

    private List<String> active() {
        return Stream.of(system.getBundles())
                .filter(bundle -> bundle.getBundleId() > 0 && bundle.getState() == Bundle.ACTIVE)
                .map(Bundle::getSymbolicName)
                .sorted()
                .toList();
    }

    @Test
    void markerFileReplacesTheWordsOfTheConfiguration() throws Exception {
        properties.put("carousel.on-demand-file.lz4", "missing");
        properties.put("carousel.on-demand-file.zstd", "present");
        Files.createFile(directory.resolve("present"));
        start("name: lz4");
        assertEquals(List.of("core", "zstd"), active());
    }

    @Test
    void startsOnlyWhatTheConfigurationNames() throws Exception {
        start("totem {\r\n  # or zstd\r\n  cluster_name: zstd2\r\n  knet_compression_model:lz4hc\r\n}");
        assertEquals(List.of("core", "lz4"), active());
    }

    @Test
    void startsAllIfTheConfigurationCannotBeRead() throws Exception {
        start(directory);
        assertEquals(List.of("core", "lz4", "zstd"), active());
    }

    @Test
    void startsAllIfDisabled() throws Exception {
        properties.put("carousel.on-demand", "false");
        start("");
        assertEquals(List.of("core", "lz4", "zstd"), active());
    }

    @Test
    void startsAtRunTimeButNotAfterAUserHasStoppedTheBundle() throws Exception {
        start("");
        demand("wait", "cmapctl -s totem.knet_compression_model str zstd");
        assertEquals(List.of("core", "zstd"), active());
        system.getBundle("zstd").stop();
        system.getBundle("lz4").start();
        system.getBundle("lz4").stop();
        demand("wait", "carousel:providers");
        assertEquals(List.of("core"), active());
    }

    @Test
    void updatedBundleStillWaitsAndUninstalledOneIsForgotten() throws Exception {
        start("");
        system.getBundle("lz4").update(jar("lz4"));
        system.getBundle("zstd").uninstall();
        assertEquals(List.of("core"), active());
        demand("wait", "carousel:providers");
        assertEquals(List.of("core", "lz4"), active());
    }

    @Test
    void startsInTheBackground() throws Exception {
        start("");
        CompletableFuture<String> starter = new CompletableFuture<>();
        system.addBundleListener((SynchronousBundleListener) event -> {
            if (event.getType() == BundleEvent.STARTED) {
                starter.complete(Thread.currentThread().getName());
            }
        });
        demand("background", "zstd");
        assertEquals("carousel-on-demand", starter.get());
        assertEquals(List.of("core", "zstd"), active());
    }
}
