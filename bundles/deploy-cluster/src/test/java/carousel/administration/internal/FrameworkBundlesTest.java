package carousel.administration.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.administration.internal.CatalogueEntry.Deployed;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.launch.Framework;
import org.osgi.framework.launch.FrameworkFactory;

/** Checks and changes in a real framework. */
@Timeout(60)
class FrameworkBundlesTest {
    private final Set<String> unsigned = new HashSet<>();
    private Framework framework;
    private CatalogueStore store;
    private FrameworkBundles bundles;
    private Deployed library;

    @BeforeEach
    void startWithALibrary(@TempDir Path directory) throws Exception {
        framework = ServiceLoader.load(FrameworkFactory.class)
                .findFirst()
                .orElseThrow()
                .newFramework(Map.of(
                        Constants.FRAMEWORK_STORAGE, directory.resolve("cache").toString(), "felix.log.level", "0"));
        framework.start();
        store = new CatalogueStore(directory.resolve("state with blanks"));
        store.open();
        bundles = new FrameworkBundles(
                framework.getBundleContext(), store, file -> unsigned.contains(file) ? "it is not signed" : "");
        library = jar("library", "Export-Package: a");
        assertEquals(Map.of(), bundles.run(List.of(library)));
    }

    @AfterEach
    void stop() throws Exception {
        framework.stop();
        framework.waitForStop(0);
    }

    @Test
    void checksSingletonOfSameVersionWithoutSideEffects() throws Exception {
        bundles.check(jar("library", "Export-Package: a,b"));
        assertTrue(bundles.isRunning(library));
        assertEquals(2, framework.getBundleContext().getBundles().length);
    }

    @Test
    void checkIgnoresExportsOfEarlierVersion() throws Exception {
        Deployed next = jar("library", "Import-Package: a,b;resolution:=optional");
        assertEquals(
                "it does not resolve: nothing provides (osgi.wiring.package=a)",
                assertThrows(AdministrationException.class, () -> bundles.check(next))
                        .reason());
    }

    @Test
    void reportsAndRestartsImporterOfRemovedPackage() throws Exception {
        Bundle user = installLocally(jar("user", "Import-Package: a"));
        user.start();
        assertEquals(Map.of(), bundles.run(List.of(jar("library", "Export-Package: a,b"))));
        assertEquals(Set.of("user"), bundles.run(List.of()).keySet());
        assertEquals(Map.of(), bundles.run(List.of(library)));
        assertEquals(Bundle.ACTIVE, user.getState());
    }

    @Test
    void checksSignatureWithoutTrial() throws Exception {
        Deployed next = jar("library", "Export-Package: b");
        unsigned.add(store.jar(next.digest()).toString());
        assertEquals(Map.of("library", "it is not signed"), bundles.run(List.of(next)));
        assertTrue(bundles.isRunning(library));
    }

    @Test
    void restoresABundleThatWasUpdatedThroughTheFramework() throws Exception {
        Bundle installed = framework.getBundleContext().getBundle("cluster:library");
        installed.update(Files.newInputStream(
                store.jar(jar("library", "Export-Package: b").digest())));
        assertFalse(bundles.isRunning(library));

        assertEquals(Map.of(), bundles.run(List.of(library)));
        assertEquals("a", installed.getHeaders().get(Constants.EXPORT_PACKAGE));
    }

    @Test
    void recognisesTheBundleThatAFailedUpdateHasRestored() throws Exception {
        assertEquals(
                Set.of("library"),
                bundles.run(List.of(jar("library", "Bundle-Activator: no.Such")))
                        .keySet());
        assertTrue(bundles.isRunning(library));
    }

    @Test
    void onlyADeploymentStartsAStoppedBundle() throws Exception {
        framework.getBundleContext().getBundle("cluster:library").stop();
        bundles.run(List.of(library));
        assertFalse(bundles.isRunning(library));

        bundles.revive(library);
        assertTrue(bundles.isRunning(library));
    }

    @Test
    void doesNotReplaceLocalBundle() throws Exception {
        Deployed own = jar("own", "Export-Package: b");
        installLocally(own);
        assertTrue(assertThrows(AdministrationException.class, () -> bundles.check(own))
                .reason()
                .contains("has a local bundle with this name"));
    }

    private Bundle installLocally(Deployed bundle) throws BundleException {
        return framework
                .getBundleContext()
                .installBundle(store.jar(bundle.digest()).toUri().toString());
    }

    private Deployed jar(String name, String header) throws Exception {
        String manifest =
                "Manifest-Version: 1.0\nBundle-ManifestVersion: 2\nBundle-SymbolicName: %s;singleton:=true\n%s\n"
                        .formatted(name, header);
        ByteArrayOutputStream jar = new ByteArrayOutputStream();
        new JarOutputStream(jar, new Manifest(new ByteArrayInputStream(manifest.getBytes(StandardCharsets.UTF_8))))
                .close();
        String digest = BundleFile.digest(jar.toByteArray());
        store.saveJar(digest, jar.toByteArray());
        return new Deployed(new EntryRevision(1, 1), name, "0.0.0", digest);
    }
}
