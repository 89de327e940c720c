package carousel.launcher.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.apache.felix.framework.FrameworkFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.launch.Framework;
import org.osgi.framework.wiring.BundleWire;
import org.osgi.framework.wiring.BundleWiring;
import org.osgi.framework.wiring.FrameworkWiring;

/** Runs Felix once to save the resolution, and again on the same cache directory. */
@Timeout(60)
@SuppressWarnings("NullAway.Init") // train() starts the framework.
class SavedResolutionTest {
    @TempDir
    Path directory;

    private Framework framework;
    private List<String> trained;

    @BeforeEach
    void train() throws Exception {
        start(Map.of());
        install("old", "Export-Package: a;version=1");
        install("new", "Export-Package: a;version=2");
        install("api", "Export-Package: b;uses:=a", "Import-Package: a;version=\"[1,2)\"");
        install("user", "Import-Package: a,b,c,org.osgi.framework,extra;resolution:=optional");
        install("fragment", "Fragment-Host: api", "Export-Package: c", "Import-Package: javax.crypto");
        install("native", "Require-Capability: osgi.native;filter:=\"(osgi.native.processor=*)\"");
        install("mips", "Require-Capability: osgi.native;filter:=\"(osgi.native.processor=mips)\"");
        install("broken", "Import-Package: missing");
        assertFalse(resolve(true));
        trained = wires();
        stop();
    }

    @AfterEach
    void stop() throws Exception {
        framework.stop();
        framework.waitForStop(0);
    }

    @Test
    void restoresTheSameWires() throws Exception {
        start(Map.of());
        assertTrue(resolve(false));
        assertEquals(trained, wires());
        assertTrue(trained.contains("user: a from old"), trained::toString);
        assertTrue(trained.contains("user: c from api"), trained::toString);
        assertTrue(trained.contains("broken is unresolved"), trained::toString);
    }

    @Test
    void laterBundlesObeyTheUsesConstraints() throws Exception {
        start(Map.of());
        assertTrue(resolve(false));
        install("deployed", "Import-Package: a,b").start();
        assertTrue(wires().contains("deployed: a from old"), () -> wires().toString());
    }

    @Test
    void refreshReachesTheDependentBundles() throws Exception {
        start(Map.of());
        assertTrue(resolve(false));
        Bundle old = framework.getBundleContext().getBundle(1);
        old.update(Files.newInputStream(jar("replacement", "Export-Package: a;version=1.1")));
        CountDownLatch done = new CountDownLatch(1);
        FrameworkWiring wiring = framework.adapt(FrameworkWiring.class);
        wiring.refreshBundles(List.of(old), event -> done.countDown());
        done.await();
        wiring.resolveBundles(null);
        assertTrue(wires().contains("user: a from replacement"), () -> wires().toString());
    }

    @Test
    void resolvesAgainWithAnotherBundle() throws Exception {
        start(Map.of());
        install("added", "Export-Package: extra");
        assertFalse(resolve(false));
        assertTrue(wires().contains("user: extra from added"), () -> wires().toString());
    }

    @Test
    void resolvesAgainWithOtherSystemPackages() throws Exception {
        start(Map.of(Constants.FRAMEWORK_SYSTEMPACKAGES_EXTRA, "extra"));
        assertFalse(resolve(false));
        assertTrue(wires().contains("user: extra from org.apache.felix.framework"), () -> wires().toString());
    }

    @Test
    void acceptsTheSystemPackagesInAnotherOrder() throws Exception {
        start(Map.of(Constants.FRAMEWORK_SYSTEMPACKAGES_EXTRA, "extra,other"));
        resolve(true);
        List<String> saved = wires();
        stop();
        start(Map.of(Constants.FRAMEWORK_SYSTEMPACKAGES_EXTRA, "other,extra"));
        assertTrue(resolve(false));
        assertEquals(saved, wires());
    }

    @Test
    void resolvesAgainOnAnotherProcessor() throws Exception {
        start(Map.of(Constants.FRAMEWORK_PROCESSOR, "mips"));
        assertTrue(resolve(false), "the saved wires still match");
        assertFalse(wires().contains("mips is unresolved"), () -> wires().toString());
        stop();
        start(Map.of(Constants.FRAMEWORK_PROCESSOR, "mips"));
        resolve(true);
        stop();
        start(Map.of());
        assertFalse(resolve(false));
        assertEquals(trained, wires());
    }

    @Test
    void resolvesAgainIfTheFileIsDamaged() throws Exception {
        Path file = directory.resolve("cache").resolve(SavedResolution.FILE_NAME);
        byte[] changed = Files.readAllBytes(file);
        changed[changed.length - Long.BYTES - 2] ^= 1;
        for (byte[] bytes : List.of(changed, new byte[0], new byte[Long.BYTES])) {
            Files.write(file, bytes);
            start(Map.of());
            assertFalse(resolve(false));
            assertEquals(trained, wires());
            stop();
        }
    }

    private void start(Map<String, String> extra) throws BundleException {
        Map<String, String> properties = new HashMap<>(extra);
        properties.put(Constants.FRAMEWORK_STORAGE, directory.resolve("cache").toString());
        framework = new FrameworkFactory().newFramework(properties);
        framework.start();
    }

    /** Resolves all bundles, and returns whether the saved result was reused. */
    private boolean resolve(boolean isTraining) {
        SavedResolution resolution = new SavedResolution(isTraining);
        resolution.resolve(framework.getBundleContext(), bundles());
        return resolution.isReused();
    }

    private List<Bundle> bundles() {
        List<Bundle> all = List.of(framework.getBundleContext().getBundles());
        return all.subList(1, all.size());
    }

    private List<String> wires() {
        List<String> lines = new ArrayList<>();
        for (Bundle bundle : bundles()) {
            BundleWiring wiring = bundle.adapt(BundleWiring.class);
            if (wiring == null) {
                lines.add(bundle.getSymbolicName() + " is unresolved");
                continue;
            }
            for (BundleWire wire : wiring.getRequiredWires(null)) {
                String namespace = wire.getCapability().getNamespace();
                Object name = wire.getCapability().getAttributes().getOrDefault("osgi.wiring.package", namespace);
                lines.add(bundle.getSymbolicName() + ": " + name + " from "
                        + wire.getProvider().getSymbolicName());
            }
        }
        return lines;
    }

    private Bundle install(String name, String... headers) throws IOException, BundleException {
        return framework
                .getBundleContext()
                .installBundle("reference:" + jar(name, headers).toUri());
    }

    private Path jar(String name, String... headers) throws IOException {
        Manifest manifest = new Manifest();
        Attributes main = manifest.getMainAttributes();
        main.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        main.putValue(Constants.BUNDLE_MANIFESTVERSION, "2");
        main.putValue(Constants.BUNDLE_SYMBOLICNAME, name);
        for (String header : headers) {
            String[] parts = header.split(": ", 2);
            main.putValue(parts[0], parts[1]);
        }
        Path file = directory.resolve(name + ".jar");
        new JarOutputStream(Files.newOutputStream(file), manifest).close();
        return file;
    }
}
