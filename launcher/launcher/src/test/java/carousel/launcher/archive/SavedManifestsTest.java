package carousel.launcher.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.apache.felix.framework.BundleRevisionImpl;
import org.apache.felix.framework.FrameworkFactory;
import org.apache.felix.framework.wiring.BundleRequirementImpl;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Bundle;
import org.osgi.framework.Constants;
import org.osgi.framework.launch.Framework;
import org.osgi.framework.wiring.BundleCapability;
import org.osgi.framework.wiring.BundleRequirement;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.framework.wiring.FrameworkWiring;

/** Runs Felix once to save the parsed manifests, and again on the same cache directory. */
@Timeout(60)
@SuppressWarnings("NullAway.Init") // train() starts the framework.
class SavedManifestsTest {
    private static final int BUNDLES = 4;

    @TempDir
    Path directory;

    private Framework framework;
    private List<Object> parsed;

    @BeforeEach
    void train() throws Exception {
        assertEquals(0, start());
        install(
                "api",
                "Export-Package: a;version=1.2.3.x;uses:=\"b,c\";owner=\u00e9;mandatory:=owner,b",
                "Provide-Capability: x;n:Long=7;d:Double=0.5;v:Version=2;l:List<Version>=\"1,2\";s:List<String>=\"p,q\"");
        install(
                "user",
                "import-package: a;version=\"[1,2)\";owner=\u00e9,missing;resolution:=optional",
                "DynamicImport-Package: p.*,*",
                "Require-Bundle: api;bundle-version=0",
                "Require-Capability: x;filter:=\"(&(n>=7)(|(s=p*)(!(d=*))))\",y;effective:=active",
                "Bundle-NativeCode: lib.so;osname=Plan9;processor=mips,*");
        install("fragment", "Fragment-Host: api", "Export-Package: c", "Import-Package: javax.crypto");
        install("versioned", "Multi-Release: true", "Import-Package: missing");
        parsed = manifests();
        SavedManifests.save(framework.getBundleContext());
        stop();
    }

    @AfterEach
    void stop() throws Exception {
        framework.stop();
        framework.waitForStop(0);
    }

    @Test
    void restoresWhatFelixHasParsed() throws Exception {
        assertEquals(BUNDLES, start());
        assertEquals(parsed, manifests());
        assertTrue(framework.adapt(FrameworkWiring.class).resolveBundles(null));
    }

    @Test
    void bundlesCanBeUpdatedAndRefreshed() throws Exception {
        assertEquals(BUNDLES, start());
        FrameworkWiring wiring = framework.adapt(FrameworkWiring.class);
        assertTrue(wiring.resolveBundles(null));
        bundles().get(0).update();
        CountDownLatch done = new CountDownLatch(1);
        wiring.refreshBundles(bundles(), event -> done.countDown());
        done.await();
        assertEquals(parsed, manifests());
        assertTrue(wiring.resolveBundles(null));
    }

    @Test
    void parsesAChangedManifestAgain() throws Exception {
        jar("fragment", "Fragment-Host: api", "Export-Package: d", "Import-Package: javax.crypto");
        assertEquals(BUNDLES - 1, start());
        BundleCapability export = bundles()
                .get(2)
                .adapt(BundleRevision.class)
                .getDeclaredCapabilities(BundleRevision.PACKAGE_NAMESPACE)
                .get(0);
        assertEquals("d", export.getAttributes().get(BundleRevision.PACKAGE_NAMESPACE));
    }

    @Test
    void parsesAllManifestsIfTheFileIsDamagedOrForAnotherJava() throws Exception {
        Path file = directory.resolve("cache").resolve(SavedManifests.FILE_NAME);
        byte[] changed = Files.readAllBytes(file);
        byte[] otherJava =
                ValueTable.encode(List.of("11", ValueTable.decode(changed).get(1)));
        changed[changed.length - Long.BYTES - 2] ^= 1;
        for (byte[] bytes : List.of(changed, otherJava, new byte[0], new byte[Long.BYTES])) {
            Files.write(file, bytes);
            assertEquals(0, start());
            assertEquals(parsed, manifests());
            stop();
        }
    }

    /** Starts the framework, and returns the number of saved manifests that it uses. */
    private int start() throws Exception {
        Path cache = directory.resolve("cache");
        framework = new FrameworkFactory().newFramework(Map.of(Constants.FRAMEWORK_STORAGE, cache.toString()));
        SavedManifests manifests = new SavedManifests(framework);
        manifests.offer(cache);
        framework.init();
        int count = manifests.complete();
        framework.start();
        return count;
    }

    private List<Bundle> bundles() {
        List<Bundle> all = List.of(framework.getBundleContext().getBundles());
        return all.subList(1, all.size());
    }

    private List<Object> manifests() {
        List<Object> all = new ArrayList<>();
        for (Bundle bundle : bundles()) {
            BundleRevision revision = bundle.adapt(BundleRevision.class);
            all.add(Map.copyOf(((BundleRevisionImpl) revision).getHeaders()));
            for (BundleCapability offered : revision.getDeclaredCapabilities(null)) {
                assertEquals(revision, offered.getRevision());
                all.add(List.of(offered.getNamespace(), offered.getDirectives(), offered.getAttributes()));
            }
            for (BundleRequirement wanted : revision.getDeclaredRequirements(null)) {
                assertEquals(revision, wanted.getRevision());
                all.add(List.of(wanted.getNamespace(), wanted.getDirectives(), wanted.getAttributes()));
                all.add(((BundleRequirementImpl) wanted).getFilter());
            }
        }
        return all;
    }

    private void install(String name, String... headers) throws Exception {
        framework
                .getBundleContext()
                .installBundle("reference:" + jar(name, headers).toUri());
    }

    /** Writes a jar with a second manifest, which applies only if the first has the header Multi-Release. */
    private Path jar(String name, String... headers) throws IOException {
        Manifest manifest = manifest(headers);
        manifest.getMainAttributes().putValue(Constants.BUNDLE_MANIFESTVERSION, "2");
        manifest.getMainAttributes().putValue(Constants.BUNDLE_SYMBOLICNAME, name);
        Path file = directory.resolve(name + ".jar");
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(file), manifest)) {
            out.putNextEntry(new JarEntry("META-INF/versions/11/OSGI-INF/MANIFEST.MF"));
            manifest("Import-Package: b").write(out);
        }
        return file;
    }

    private static Manifest manifest(String... headers) {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        for (String header : headers) {
            String[] parts = header.split(": ", 2);
            manifest.getMainAttributes().putValue(parts[0], parts[1]);
        }
        return manifest;
    }
}
