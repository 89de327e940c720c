package carousel.deployment.internal;

import static carousel.deployment.internal.Conditions.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.apache.felix.fileinstall.ArtifactInstaller;
import org.apache.felix.fileinstall.internal.FileInstall;
import org.apache.felix.framework.FrameworkFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.launch.Framework;

/** Deploys into a real framework with the real FileInstall. */
@EnabledOnOs(OS.LINUX)
@Timeout(120)
class HotDeploymentTest {
    private final FileInstall fileInstall = new FileInstall();
    private Path root;
    private Path deploy;
    private Framework framework;
    private BundleContext context;
    private JarInstaller installer;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        root = directory;
        deploy = Files.createDirectory(root.resolve("deploy"));
        framework = new FrameworkFactory()
                .newFramework(Map.of(
                        "org.osgi.framework.storage", root.resolve("cache").toString(),
                        "felix.log.level", "0",
                        "felix.fileinstall.dir", root.resolve("missing") + ", " + deploy,
                        "felix.fileinstall.poll", "20",
                        "felix.fileinstall.disableNio2", "true",
                        "felix.fileinstall.noInitialDelay", "true",
                        "felix.fileinstall.log.level", "0",
                        "felix.fileinstall.tmpdir", root.resolve("tmp").toString()));
        framework.start();
        context = framework.getBundleContext();
        installer = new JarInstaller(context, null);
        context.registerService(
                ArtifactInstaller.class, installer, FrameworkUtil.asDictionary(Map.of("service.ranking", 1001)));
        fileInstall.start(context);
    }

    @AfterEach
    void stop() throws Exception {
        fileInstall.stop(context);
        installer.close();
        framework.stop();
        framework.waitForStop(0);
    }

    private static byte[] bundle(String name, String version, String... headers) throws IOException {
        Manifest manifest = new Manifest();
        Attributes attributes = manifest.getMainAttributes();
        attributes.putValue("Manifest-Version", "1.0");
        attributes.putValue("Bundle-ManifestVersion", "2");
        attributes.putValue("Bundle-SymbolicName", name);
        attributes.putValue("Bundle-Version", version);
        for (int i = 0; i < headers.length; i += 2) {
            attributes.putValue(headers[i], headers[i + 1]);
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        new JarOutputStream(bytes, manifest).close();
        return bytes.toByteArray();
    }

    private void awaitState(String name, int major, int state) throws InterruptedException {
        await(
                name + " " + major + " has the state " + state,
                () -> Arrays.stream(context.getBundles())
                        .anyMatch(bundle -> name.equals(bundle.getSymbolicName())
                                && bundle.getVersion().getMajor() == major
                                && bundle.getState() == state));
    }

    @Test
    void deploysFilesThatAreWrittenRenamedAndDeleted() throws Exception {
        Path jar = Files.write(deploy.resolve("a.jar"), bundle("a", "1"));
        awaitState("a", 1, Bundle.ACTIVE);
        Files.write(jar, bundle("a", "2"));
        awaitState("a", 2, Bundle.ACTIVE);
        Files.move(Files.write(root.resolve("new"), bundle("a", "3")), jar, StandardCopyOption.ATOMIC_MOVE);
        awaitState("a", 3, Bundle.ACTIVE);
        Files.delete(jar);
        await("the bundle is removed", () -> context.getBundles().length == 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deploysAJarWithAnUnchangedSizeAndTime(boolean isRenamed) throws Exception {
        Path jar = deploy.resolve("a.jar");
        for (int version = 1; version <= 3; version++) {
            Path written = isRenamed ? root.resolve("new") : jar;
            // The padding follows the end of the archive, and gives all versions one size.
            Files.write(written, Arrays.copyOf(bundle("a", Integer.toString(version)), 1000));
            Files.setLastModifiedTime(written, FileTime.fromMillis(1000));
            Files.move(written, jar, StandardCopyOption.ATOMIC_MOVE);
            awaitState("a", version, Bundle.ACTIVE);
        }
    }

    @Test
    void deploysAFileWhoseWriterPausesForSeveralScans() throws Exception {
        byte[] bytes = bundle("a", "1");
        Path jar = Files.write(deploy.resolve("a.jar"), Arrays.copyOf(bytes, 100));
        // Once this later file is deployed, FileInstall has also handled the incomplete one.
        Files.write(deploy.resolve("b.jar"), bundle("b", "1"));
        awaitState("b", 1, Bundle.ACTIVE);
        Files.write(jar, Arrays.copyOfRange(bytes, 100, bytes.length), StandardOpenOption.APPEND);
        awaitState("a", 1, Bundle.ACTIVE);
    }

    @Test
    void deploysOnlyVisibleFilesNamedJar() throws Exception {
        for (String name : List.of("a.jar~", "a.jar.bak", "a.jar.dpkg-old", "a.zip", "a", ".tmp-a.jar")) {
            Files.write(deploy.resolve(name), bundle("ignored" + Integer.toHexString(name.hashCode()), "1"));
        }
        for (String name : List.of("unpacked", "unpacked.jar")) {
            Files.writeString(
                    Files.createDirectories(deploy.resolve(name + "/META-INF")).resolve("MANIFEST.MF"),
                    "Bundle-ManifestVersion: 2\nBundle-SymbolicName: " + name + "\n");
        }
        Path jar = Files.write(deploy.resolve("z.jar"), bundle("z", "1"));
        awaitState("z", 1, Bundle.ACTIVE);
        assertEquals(2, context.getBundles().length);

        Files.move(jar, deploy.resolve("z.jar.disabled"));
        await("the bundle is removed", () -> context.getBundles().length == 1);
    }

    @Test
    void leavesOtherFilesToOtherHandlers() throws Exception {
        assertFalse(installer.canHandle(
                Files.writeString(root.resolve("README"), "text").toFile()));
    }

    @Test
    void followsTheLinksOfAKubernetesVolume() throws Exception {
        for (int version = 1; version <= 2; version++) {
            Path data = Files.createDirectory(deploy.resolve(".." + version));
            Files.write(data.resolve("a.jar"), bundle("a", Integer.toString(version)));
            Path link = Files.createSymbolicLink(deploy.resolve("..data_tmp"), data.getFileName());
            Files.move(link, deploy.resolve("..data"), StandardCopyOption.ATOMIC_MOVE);
            if (version == 1) {
                Files.createSymbolicLink(deploy.resolve("a.jar"), Path.of("..data/a.jar"));
            }
            awaitState("a", version, Bundle.ACTIVE);
        }
    }

    @Test
    void deploysFromDirectoriesThatAreCreatedOrReplaced() throws Exception {
        Files.write(Files.createDirectory(root.resolve("missing")).resolve("a.jar"), bundle("a", "1"));
        awaitState("a", 1, Bundle.ACTIVE);
        Files.write(Files.createDirectory(root.resolve("next")).resolve("b.jar"), bundle("b", "1"));
        Files.move(root.resolve("next"), deploy, StandardCopyOption.ATOMIC_MOVE);
        awaitState("b", 1, Bundle.ACTIVE);
        Files.write(deploy.resolve("c.jar"), bundle("c", "1"));
        awaitState("c", 1, Bundle.ACTIVE);
    }

    @Test
    void startsABundleWhoseDependencyIsInstalledLaterFromElsewhere() throws Exception {
        Files.write(deploy.resolve("a.jar"), bundle("a", "1", "Import-Package", "b"));
        awaitState("a", 1, Bundle.INSTALLED);
        Path jar = Files.write(root.resolve("b.jar"), bundle("b", "1", "Export-Package", "b"));
        context.installBundle(jar.toUri().toString());
        awaitState("a", 1, Bundle.ACTIVE);
    }
}
