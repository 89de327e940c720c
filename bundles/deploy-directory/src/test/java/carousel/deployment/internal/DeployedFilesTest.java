package carousel.deployment.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.diagnosis.Problem;
import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.function.UnaryOperator;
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
import org.junit.jupiter.params.provider.ValueSource;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.launch.Framework;
import org.osgi.framework.launch.FrameworkFactory;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.framework.wiring.BundleWiring;

/** Deploys files in a real framework. */
class DeployedFilesTest {
    private static final String FAILS = "Bundle-Activator: no.Such";
    private static final String SERVICE = "Service-Component: a.xml";
    private static final String PROVIDER = "carousel.transport.own";
    private static final String ONE_VERSION = "only one version may run";
    private static final String FAILED_BEFORE = "it has failed before";

    @TempDir
    Path directory;

    private final Map<String, String> properties = new HashMap<>();
    private UnaryOperator<String> signatures = file -> "";
    private Framework framework;
    private UndeployedJars undeployed;
    private DeployedFiles files;

    @BeforeEach
    void start() throws BundleException {
        properties.put(Constants.FRAMEWORK_STORAGE, directory.resolve("cache").toString());
        properties.put(Constants.FRAMEWORK_STORAGE_CLEAN, Constants.FRAMEWORK_STORAGE_CLEAN_ONFIRSTINIT);
        properties.put("felix.log.level", "0");
        framework = ServiceLoader.load(FrameworkFactory.class)
                .findFirst()
                .orElseThrow()
                .newFramework(properties);
        framework.start();
        undeployed = new UndeployedJars();
        files = new DeployedFiles(
                framework.getBundleContext(),
                file -> signatures.apply(file),
                new WorkingJars(directory.resolve("kept")),
                undeployed);
    }

    @AfterEach
    void stop() throws Exception {
        String[] copies =
                framework.getBundleContext().getDataFile("replacement").list();
        framework.stop();
        framework.waitForStop(0);
        assertTrue(copies == null || copies.length == 0, "the private copies of the jars must be deleted");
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

    private File damage(File file) throws IOException {
        return Files.writeString(file.toPath(), "no jar").toFile();
    }

    private Bundle ship(String name, String header) throws Exception {
        return ship(name, 1, header);
    }

    private Bundle ship(String name, int version, String header) throws Exception {
        Path jar = Files.move(write(name, version, header).toPath(), directory.resolve(name + "-shipped.jar"));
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

    @Test
    void bundleIsUpdatedIfItsFileIsTouchedOrHasOtherContent() throws Exception {
        File file = deploy("a", 1, "");
        BundleWiring wiring = bundle(file).adapt(BundleWiring.class);
        assertTrue(file.setLastModified(bundle(file).getLastModified()));
        files.changed(file);
        assertTrue(wiring.isCurrent());
        assertTrue(file.setLastModified(bundle(file).getLastModified() + 1000));
        files.changed(file);
        assertFalse(wiring.isCurrent());
        assertTrue(write("a", 2, "").setLastModified(1000));
        files.changed(file);
        assertState("a2", "");
    }

    @Test
    void startTriesAFailedUpdateAgainOnlyAfterItsFileIsTouched() throws Exception {
        deploy("a", 1, "");
        File file = deploy("a", 2, FAILS);
        restart(file);
        assertState("a1", FAILED_BEFORE);
        assertTrue(file.setLastModified(1000));
        restart(file);
        assertState("a1", "it failed to start");
    }

    @Test
    void startTriesOtherContentWithTheSizeAndTimeOfAFailedUpdate() throws Exception {
        deploy("a", 1, "");
        files.changed(withFixedSizeAndTime(write("a", 2, FAILS)));
        restart(withFixedSizeAndTime(write("a", 3, "")));
        assertState("a3", "");
    }

    private static File withFixedSizeAndTime(File file) throws IOException {
        Files.write(file.toPath(), Arrays.copyOf(Files.readAllBytes(file.toPath()), 1000));
        assertTrue(file.setLastModified(1000));
        return file;
    }

    @Test
    void startHonoursAMarkerWithoutAChecksum() throws Exception {
        deploy("a", 1, "");
        File file = deploy("a", 2, FAILS);
        try (Stream<Path> kept = Files.list(directory.resolve("kept"))) {
            Path marker = kept.filter(path -> path.toString().endsWith(".attempt"))
                    .findAny()
                    .orElseThrow();
            Files.writeString(marker, file.length() + " " + file.lastModified());
        }
        restart(file);
        assertState("a1", FAILED_BEFORE);
    }

    @Test
    void updateThatLackedALibraryRunsAfterARestartWithIt() throws Exception {
        deploy("a", 1, "");
        File file = deploy("a", 2, "Import-Package: p");
        restart(file, write("library", 1, "Export-Package: p"));
        assertState("a2 library1", "");
    }

    @Test
    void versionThatGaveWayAtTheStartRunsWhenItsLibraryArrives() throws Exception {
        deploy("a", 1, "");
        restart(write("a", 2, "Import-Package: p"));
        assertState("a1", "it does not resolve");
        deploy("library", 1, "Export-Package: p");
        assertState("a2 library1", "");
    }

    @Test
    void startFallsBackToTheLastVersionThatRan() throws Exception {
        deploy("a", 1, "");
        deploy("a", 2, "Import-Package: p");
        File library = deploy("library", 1, "Export-Package: p");
        files.deleted(library);
        File file = deploy("a", 3, "Import-Package: absent");
        assertState("a3?", "");
        restart(file, library);
        assertState("a2 library1", "it does not resolve");
    }

    @Test
    void updateThatNeverGotToRunHasNotFailed() throws Exception {
        deploy("a", 1, "Import-Package: absent");
        File file = deploy("a", 2, "Import-Package: p");
        restart(file, write("library", 1, "Export-Package: p"));
        assertState("a2 library1", "");
    }

    @Test
    void workingVersionThatLacksItsLibraryIsNoRejectedFile() throws Exception {
        deploy("library", 1, "Export-Package: p");
        restart(deploy("a", 1, "Import-Package: p"));
        assertState("a1?", "");
    }

    @Test
    void versionsThatWereUpdatedTogetherAreTheWorkingOnes() throws Exception {
        deploy("library", 1, "Export-Package: p");
        deploy("a", 1, "Import-Package: p");
        deploy("unrelated", 1, "");
        deploy("unrelated", 2, FAILS);
        File user = deploy("a", 2, "Import-Package: q");
        File library = deploy("library", 2, "Export-Package: q");
        assertState("a2 library2 unrelated1", "unrelated file.jar is not deployed");
        restart(damage(user), damage(library));
        assertState("a2 library2", "it is not a jar");
    }

    @Test
    void deletionForgetsTheRejectionAndTheWorkingVersion() throws Exception {
        deploy("a", 1, "");
        File file = deploy("a", 2, "Import-Package: p");
        files.deleted(file);
        deploy("library", 1, "Export-Package: p");
        assertState("library1", "");
        restart(damage(file));
        assertState("", "it is not a jar");
    }

    @Test
    void duplicateIsDeployedWhenTheOtherFileIsDeleted() throws Exception {
        File first = Files.move(write("a", 1, "").toPath(), directory.resolve("first.jar"))
                .toFile();
        files.changed(first);
        deploy("a", 1, "");
        assertState("a1", "needs another version");
        files.deleted(first);
        assertState("a1", "");
    }

    private File writeAs(String fileName, int version) throws IOException {
        return Files.move(write("a", version, SERVICE).toPath(), directory.resolve(fileName))
                .toFile();
    }

    @Test
    void secondVersionIsRejectedUntilTheFirstIsDeleted() throws Exception {
        File first = writeAs("z.jar", 1);
        File second = writeAs("b.jar", 2);
        files.changed(first);
        files.changed(second);
        assertState("a1", ONE_VERSION);
        restart(first, second);
        assertState("a1", ONE_VERSION);
        restart(damage(first), second);
        assertState("a1", ONE_VERSION);
        files.deleted(first);
        assertState("a2", "");
    }

    @Test
    void highestOfSeveralNewVersionsRunsAfterAStart() throws Exception {
        restart(writeAs("a-1.jar", 1), writeAs("a-10.jar", 10), writeAs("a-9.jar", 9));
        assertState("a10", ONE_VERSION);
    }

    @Test
    void onlyOneFileReplacesTheDistributionsVersion() throws Exception {
        ship("a", SERVICE);
        File first = writeAs("first.jar", 3);
        files.changed(first);
        files.changed(writeAs("second.jar", 2));
        assertState("a3", ONE_VERSION);
        files.deleted(first);
        assertState("a2", "");
    }

    @Test
    void updateMustNotTurnABundleIntoASecondVersionOfAnother() throws Exception {
        deploy("a", 1, SERVICE);
        File file = deploy("b", 1, SERVICE);
        Files.write(file.toPath(), Files.readAllBytes(writeAs("other.jar", 2).toPath()));
        files.changed(file);
        assertState("a1 b1", ONE_VERSION);
    }

    @Test
    void fragmentHasAWorkingVersionAlthoughItNeverStarts() throws Exception {
        restart(damage(deploy("part", 1, "Fragment-Host: host")));
        assertState("part1?", "it is not a jar");
    }

    @Test
    void failedProviderGivesWayToTheDistributionsEvenAfterARestart() throws Exception {
        ship(PROVIDER, SERVICE);
        File file = deploy(PROVIDER, 2, FAILS);
        assertState(PROVIDER + "1", "it failed to start");
        restart(file);
        assertState("", FAILED_BEFORE);
    }

    @Test
    void providerWaitsForItsLibraryNextToTheDistributions() throws Exception {
        ship(PROVIDER, SERVICE);
        deploy(PROVIDER, 2, SERVICE + "\nImport-Package: p");
        assertState(PROVIDER + "1 " + PROVIDER + "2?", "");
    }

    @ParameterizedTest
    @CsvSource({"1, a2, ''", "2, a2, ''", "3, a3, " + ONE_VERSION})
    void distributionsVersionIsReplacedUnlessItIsNewer(int shippedVersion, String bundles, String problem)
            throws Exception {
        ship("a", shippedVersion, SERVICE);
        deploy("a", 2, SERVICE);
        assertState(bundles, problem);
    }

    @Test
    void distributionsBundleIsNotReplacedWhileAnotherUsesItsPackages() throws Exception {
        ship("a", SERVICE + "\nExport-Package: p");
        ship("engine", "Import-Package: p");
        deploy("a", 2, SERVICE);
        assertState("a1 engine1", ONE_VERSION);
    }

    @Test
    void startResolvesAClusterWideBundleWhoseLibraryIsAFile() throws Exception {
        for (String scheme : List.of("cluster", "other")) {
            File jar = write(scheme, 1, "Import-Package: p");
            Bundle bundle =
                    framework.getBundleContext().installBundle(scheme + ":jar", Files.newInputStream(jar.toPath()));
            assertThrows(BundleException.class, bundle::start);
        }
        files.foundAtStart(List.of(write("library", 1, "Export-Package: p")));
        assertState("cluster1 library1 other1?", "");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void signatureOfBothTheFileAndItsPrivateCopyMustBeValid(boolean isFileRejected) throws Exception {
        File file = deploy("a", 1, "");
        signatures = path -> path.equals(file.toString()) == isFileRejected ? "it is not signed" : "";
        deploy("a", 2, "");
        assertState("a1", "it is not signed");
    }

    @Test
    void followsTheSettingsOfFileInstall() throws Exception {
        assertEquals(
                Bundle.STARTING,
                bundle(deploy("a", 1, "Bundle-ActivationPolicy: lazy")).getState());
        properties.put("felix.fileinstall.bundles.startActivationPolicy", "false");
        restart(write("a", 1, "Bundle-ActivationPolicy: lazy"));
        assertState("a1", "");

        properties.put("felix.fileinstall.bundles.new.start", "false");
        properties.put("felix.fileinstall.start.level", "40");
        File file = write("b", 1, "");
        restart(file);
        BundleStartLevel level = bundle(file).adapt(BundleStartLevel.class);
        assertEquals(40, level.getStartLevel());
        assertFalse(level.isPersistentlyStarted());
    }
}
