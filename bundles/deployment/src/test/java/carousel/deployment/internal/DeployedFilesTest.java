package carousel.deployment.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.diagnosis.Problem;
import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.launch.Framework;
import org.osgi.framework.launch.FrameworkFactory;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.framework.wiring.BundleWiring;

/** Deploys files in a real framework. */
class DeployedFilesTest {
    private static final String FAILS = "Bundle-Activator: no.Such";

    @TempDir
    Path directory;

    private Framework framework;
    private UndeployedJars undeployed;
    private DeployedFiles files;

    @BeforeEach
    void start() throws BundleException {
        framework = ServiceLoader.load(FrameworkFactory.class)
                .findFirst()
                .orElseThrow()
                .newFramework(Map.of(
                        Constants.FRAMEWORK_STORAGE,
                        directory.resolve("cache").toString(),
                        Constants.FRAMEWORK_STORAGE_CLEAN,
                        Constants.FRAMEWORK_STORAGE_CLEAN_ONFIRSTINIT,
                        "felix.log.level",
                        "0"));
        framework.start();
        undeployed = new UndeployedJars();
        files = new DeployedFiles(
                framework.getBundleContext(), file -> "", new WorkingJars(directory.resolve("kept")), undeployed);
    }

    @AfterEach
    void stop() throws Exception {
        framework.stop();
        framework.waitForStop(0);
    }

    private void restart(File... found) throws Exception {
        stop();
        start();
        files.foundAtStart(List.of(found));
    }

    private File write(String name, int version, String header) throws IOException {
        String text =
                "Manifest-Version: 1.0\nBundle-ManifestVersion: 2\nBundle-SymbolicName: %s\nBundle-Version: %d\n%s\n"
                        .formatted(name, version, header);
        Path file = directory.resolve(name + " file.jar");
        try (JarOutputStream jar = new JarOutputStream(
                Files.newOutputStream(file), new Manifest(new ByteArrayInputStream(text.getBytes(UTF_8))))) {
            jar.setLevel(Deflater.NO_COMPRESSION);
            jar.putNextEntry(new JarEntry("some/entry"));
            jar.write("content".getBytes(UTF_8));
        }
        return file.toFile();
    }

    private File deploy(String name, int version, String header) throws Exception {
        File file = write(name, version, header);
        files.changed(file);
        return file;
    }

    private Bundle ship(String name, String header) throws Exception {
        Path jar = Files.move(write(name, 1, header).toPath(), directory.resolve("shipped.jar"));
        Bundle bundle = framework.getBundleContext().installBundle("reference:" + jar.toUri());
        bundle.start();
        return bundle;
    }

    private Bundle bundle(File file) {
        return framework.getBundleContext().getBundle(DeployedFiles.location(file));
    }

    private void assertState(String bundles, String problem) {
        assertEquals(
                bundles,
                Stream.of(framework.getBundleContext().getBundles())
                        .skip(1)
                        .map(bundle -> bundle.getSymbolicName()
                                + bundle.getVersion().getMajor()
                                + (bundle.getState() == Bundle.ACTIVE ? "" : "?"))
                        .sorted()
                        .collect(Collectors.joining(" ")));
        String problems = undeployed.problems().stream().map(Problem::message).collect(Collectors.joining());
        assertTrue(problem.isEmpty() ? problems.isEmpty() : problems.contains(problem), problems);
    }

    @ParameterizedTest
    @CsvSource({FAILS + ", it failed to start", "Import-Package: absent, it does not resolve"})
    void failedUpdateKeepsTheOldVersionEvenAfterARestart(String header, String problem) throws Exception {
        File file = deploy("a", 1, "");
        deploy("a", 2, header);
        assertState("a1", problem);
        assertNotNull(bundle(file).getEntry("some/entry"));
        restart(file);
        assertState("a1", "is not deployed");
        long id = bundle(file).getBundleId();
        deploy("a", 3, "");
        assertState("a3", "");
        assertEquals(id, bundle(file).getBundleId());
    }

    @Test
    void damagedJarDoesNotTouchTheBundle() throws Exception {
        File file = deploy("a", 1, "");
        BundleWiring wiring = bundle(file).adapt(BundleWiring.class);
        String whole = Files.readString(write("a", 2, "").toPath(), StandardCharsets.ISO_8859_1);
        for (String damaged : List.of("", whole.substring(0, 300), whole.replace("content", "contest"))) {
            Files.writeString(file.toPath(), damaged, StandardCharsets.ISO_8859_1);
            files.changed(file);
            assertState("a1", "it is not a jar");
        }
        assertTrue(wiring.isCurrent());
        restart(file);
        assertState("a1", "it is not a jar");
    }

    @Test
    void startFallsBackOnlyWhileTheFileExists() throws Exception {
        deploy("a", 1, "");
        restart(write("a", 2, FAILS));
        assertState("a1", "it failed to start");
        restart();
        restart(write("a", 2, FAILS));
        assertState("a2?", "");
    }

    @Test
    void bundlesWaitForTheirLibrary() throws Exception {
        deploy("a", 1, "");
        deploy("a", 2, "Import-Package: p");
        deploy("b", 1, "Import-Package: p");
        File library = deploy("library", 1, "Export-Package: p");
        assertState("a2 b1 library1", "");
        files.deleted(library);
        assertState("a2? b1?", "");
        files.changed(library);
        assertState("a2 b1 library1", "");
    }

    @Test
    void libraryThatBreaksItsUserIsUpdatedOnlyTogetherWithIt() throws Exception {
        deploy("library", 1, "Export-Package: p");
        deploy("a", 1, "Import-Package: p");
        deploy("library", 2, "Export-Package: q");
        assertState("a1 library1", "the bundle a needs it");
        deploy("a", 2, "Import-Package: q");
        assertState("a2 library2", "");
    }

    @Test
    void libraryRefreshesOnlyDeployedBundles() throws Exception {
        String imports = "Import-Package: p;resolution:=optional,q;resolution:=optional";
        File first = deploy("first", 1, "Export-Package: p");
        BundleWiring engine = ship("engine", imports).adapt(BundleWiring.class);
        Bundle user = bundle(deploy("a", 1, imports));
        deploy("second", 1, "Export-Package: q");
        assertEquals(2, user.adapt(BundleWiring.class).getRequiredWires(null).size());
        deploy("first", 2, "Export-Package: p");
        files.deleted(first);
        assertTrue(engine.isCurrent());
        assertState("a1 engine1 second1", "");
    }

    @Test
    void fragmentAttachesToItsRunningHost() throws Exception {
        Bundle host = ship("host", "");
        deploy("part", 1, "Fragment-Host: host\nExport-Package: p");
        assertEquals(
                1,
                host.adapt(BundleWiring.class)
                        .getProvidedWires(BundleRevision.HOST_NAMESPACE)
                        .size());
    }

    @Test
    void newerVersionReplacesTheDistributionsWhileItsFileExists() throws Exception {
        ship("a", "Service-Component: a.xml");
        File file = deploy("a", 2, "Service-Component: a.xml");
        assertState("a2", "");
        files.deleted(file);
        assertState("a1", "");
    }

    @Test
    void libraryOfTheDistributionIsNotReplaced() throws Exception {
        ship("a", "Export-Package: p");
        deploy("a", 1, "Export-Package: p");
        assertState("a1", "needs another version");
        deploy("a", 2, "Export-Package: p");
        assertState("a1 a2", "");
    }

    @Test
    void updateByHandIsNoProblemButARemovalIs() throws Exception {
        File file = deploy("a", 1, "");
        bundle(file).update(Files.newInputStream(write("b", 2, "").toPath()));
        assertState("b2", "");
        bundle(file).uninstall();
        assertState("", "its bundle was uninstalled");
        assertTrue(file.setLastModified(1000));
        assertState("", "");
    }
}
