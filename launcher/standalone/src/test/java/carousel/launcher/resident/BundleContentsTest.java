package carousel.launcher.resident;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import org.apache.felix.framework.FrameworkFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.SynchronousBundleListener;
import org.osgi.framework.launch.Framework;

/** Overwrites the jars of resolved bundles with zeros, so that their classes can only come from memory. */
class BundleContentsTest {
    private static final String SAMPLE = Sample.class.getName().replace('.', '/') + ".class";

    @TempDir
    Path directory;

    private Framework framework;

    static final class Sample {}

    @BeforeEach
    void startFramework() throws BundleException {
        framework = new FrameworkFactory()
                .newFramework(Map.of(
                        Constants.FRAMEWORK_STORAGE, directory.resolve("cache").toString()));
        framework.start();
        framework.getBundleContext().addBundleListener((SynchronousBundleListener) event -> {
            if (event.getType() == BundleEvent.RESOLVED) {
                BundleContents.keepInMemory(event.getBundle());
            }
        });
    }

    @AfterEach
    void stopFramework() throws BundleException, InterruptedException {
        framework.stop();
        framework.waitForStop(0);
    }

    @Test
    void loadsClassesAndResourcesOfABundleThatIsInstalledByReference() throws Exception {
        byte[] text = {1, 2, 3};
        Path jar = Files.write(
                directory.resolve("sample.jar"),
                jar(Map.of(), Map.of(SAMPLE, sample(), "libsample.so", new byte[9], "text", text), null));
        Bundle bundle = framework.getBundleContext().installBundle("reference:" + jar.toUri());
        assertLoadsFromMemory(bundle);
        try (InputStream in = bundle.getResource("text").openStream()) {
            assertArrayEquals(text, in.readAllBytes());
        }
        assertThrows(ClassNotFoundException.class, () -> bundle.loadClass("carousel.Absent"));
    }

    @Test
    void loadsClassesOfAnUpdatedBundle() throws Exception {
        Bundle bundle = install(jar(Map.of(), Map.of(), null));
        bundle.start();
        bundle.update(new ByteArrayInputStream(jar(Map.of(), Map.of(SAMPLE, sample()), null)));
        assertLoadsFromMemory(bundle);
    }

    @Test
    void loadsClassesOfAnEmbeddedJar() throws Exception {
        byte[] inner = jar(Map.of(), Map.of(SAMPLE, sample()), null);
        assertLoadsFromMemory(install(jar(Map.of("Bundle-ClassPath", ".,in.jar"), Map.of("in.jar", inner), null)));
    }

    @Test
    void loadsTheRightVersionFromAMultiReleaseJar() throws Exception {
        Map<String, byte[]> entries = Map.of(SAMPLE, new byte[1], "META-INF/versions/11/" + SAMPLE, sample());
        assertLoadsFromMemory(install(jar(Map.of("Multi-Release", "true"), entries, null)));
    }

    @Test
    void loadsClassesOfAJarThatCannotBeCopiedCompressed() throws Exception {
        assertLoadsFromMemory(install(jar(Map.of(), Map.of(SAMPLE, sample()), "a comment")));
    }

    private Bundle install(byte[] jar) throws BundleException {
        return framework.getBundleContext().installBundle("sample", new ByteArrayInputStream(jar));
    }

    private void assertLoadsFromMemory(Bundle bundle) throws Exception {
        bundle.start();
        try (Stream<Path> files = Files.walk(directory)) {
            List<Path> jars =
                    files.filter(file -> file.toString().endsWith(".jar")).toList();
            for (Path jar : jars) {
                Files.write(jar, new byte[(int) Files.size(jar)]);
            }
        }
        Class<?> loaded = bundle.loadClass(Sample.class.getName());
        assertEquals(bundle, FrameworkUtil.getBundle(loaded));
    }

    private static byte[] sample() throws IOException {
        try (InputStream in = Sample.class.getResourceAsStream("/" + SAMPLE)) {
            assertNotNull(in);
            return in.readAllBytes();
        }
    }

    private static byte[] jar(Map<String, String> headers, Map<String, byte[]> entries, @Nullable String comment)
            throws IOException {
        Manifest manifest = new Manifest();
        Attributes main = manifest.getMainAttributes();
        main.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        main.putValue(Constants.BUNDLE_MANIFESTVERSION, "2");
        main.putValue(Constants.BUNDLE_SYMBOLICNAME, "sample");
        headers.forEach(main::putValue);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JarOutputStream out = new JarOutputStream(bytes, manifest)) {
            out.setComment(comment);
            for (Map.Entry<String, byte[]> entry : entries.entrySet()) {
                out.putNextEntry(new ZipEntry(entry.getKey()));
                out.write(entry.getValue());
            }
        }
        return bytes.toByteArray();
    }
}
