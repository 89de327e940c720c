package carousel.replacement;

import static carousel.replacement.TestBundle.Trait.COMPONENT_FAILS;
import static carousel.replacement.TestBundle.Trait.FAULTY_PROVIDER;
import static carousel.replacement.TestBundle.Trait.PROVIDER;
import static carousel.replacement.TestBundle.Trait.RUNS_ONLY_ONCE;
import static carousel.replacement.TestBundle.Trait.START_FAILS;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.replacement.TestBundle.Trait;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.SynchronousBundleListener;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.osgi.framework.wiring.BundleWiring;

/** Updates bundles in a real framework, and checks which versions run afterwards. */
class BundleUpdateTest {
    private static final String RESTORED = "; the previous version was restored";
    private static final Map<String, String> EXPORTS_P = Map.of(Constants.EXPORT_PACKAGE, "p");
    private static final Map<String, String> IMPORTS_P = Map.of(Constants.IMPORT_PACKAGE, "p");
    private static final Map<String, String> EXPORTS_Q = Map.of(Constants.EXPORT_PACKAGE, "q");

    /** The starts and stops since the last installation by the test, such as "+a2" and "-a1". */
    private final List<String> events = new ArrayList<>();

    private TestFramework framework;
    private BundleReplacer replacer;

    @BeforeEach
    void startFramework(@TempDir Path directory) throws BundleException {
        framework = new TestFramework(directory);
        replacer = new BundleReplacer(framework.context());
        framework.context().addBundleListener((SynchronousBundleListener) event -> {
            if (event.getType() == BundleEvent.STARTED || event.getType() == BundleEvent.STOPPED) {
                events.add((event.getType() == BundleEvent.STARTED ? "+" : "-") + label(event.getBundle()));
            }
        });
    }

    @AfterEach
    void stopFramework() throws Exception {
        String[] copies = framework.context().getDataFile("replacement").list();
        framework.stop();
        assertArrayEquals(new String[0], copies, "an update must delete its copies of the jars");
    }

    @Test
    void newVersionRunsWithoutASpareIfItIsNoProvider() throws Exception {
        Bundle bundle = run(jar("a", 1));

        update(bundle, jar("a", 2));

        assertEquals(List.of("-a1", "+a2"), events);
        assertBundles("a2");
    }

    @ParameterizedTest
    @CsvSource({
        "COMPONENT_FAILS, its component part failed: java.lang.IllegalStateException: COMPONENT_FAILS in version 2.0.0",
        "START_FAILS, it failed to start: java.lang.IllegalStateException: START_FAILS in version 2.0.0",
        "FAULTY_PROVIDER, its provider failed: it damages packets",
        "NEEDS_SERVICE, its component part waits for the service javax.sql.DataSource",
        "NEEDS_CONFIGURATION, its component part waits for the configuration part",
        "LACKS_DESCRIPTOR, 'its component part.xml failed: the manifest names this descriptor, but the jar lacks it'",
        "START_HANGS, it did not start within 10 s",
        "ACTIVATION_HANGS, it did not start within 10 s"
    })
    void versionThatDoesNotWorkIsRolledBack(Trait fault, String reason) throws Exception {
        Bundle bundle = run(jar("a", 1));

        assertRejected(reason + RESTORED, () -> update(bundle, jar("a", 2, fault)));

        assertBundles("a1");
    }

    @Test
    void componentThatHadFailedBeforeDoesNotPreventAnUpdate() throws Exception {
        Bundle bundle = run(jar("a", 1, COMPONENT_FAILS));

        update(bundle, jar("a", 2, COMPONENT_FAILS));

        assertBundles("a2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"STOP_FAILS", "STOP_HANGS", "DEACTIVATION_HANGS"})
    void versionThatFailsToStopCanBeReplaced(Trait fault) throws Exception {
        Bundle bundle = run(jar("a", 1, fault));

        update(bundle, jar("a", 2));

        assertBundles("a2");
        assertFalse(Thread.interrupted());
    }

    @Test
    void contentThatHasReplacedTheDistributionsIsTimedToo() throws Exception {
        Bundle bundle = ship(jar("a", 1));

        assertRejected("within 10 s" + RESTORED, () -> update(bundle, jar("a", 2, Trait.ACTIVATION_HANGS)));
        update(bundle, jar("a", 3, Trait.DEACTIVATION_HANGS));
        replacer.uninstall(bundle);

        assertBundles("");
    }

    @Test
    void refreshInterruptsAUserThatHangsInItsStop() throws Exception {
        Bundle library = run(framework.jar("library", 1, EXPORTS_P));
        run(framework.jar("user", 1, IMPORTS_P, Trait.DEACTIVATION_HANGS));
        update(library, framework.jar("library", 2, EXPORTS_P));

        replacer.uninstall(library);
        replacer.refresh(List.of(library));

        assertBundles("user1?");
    }

    @Test
    void versionWithoutAnyComponentIsRolledBackUnlessAnActivatorReplacesThem() throws Exception {
        Bundle bundle = run(jar("a", 1, Trait.NO_ACTIVATOR));

        assertRejected(
                "it has no working component" + RESTORED,
                () -> update(bundle, jar("a", 2, Trait.NO_ACTIVATOR, Trait.NO_COMPONENT)));
        update(bundle, jar("a", 3, Trait.NO_COMPONENT));

        assertBundles("a3");
    }

    @Test
    void activatorThatWasAlwaysThereDoesNotReplaceTheComponents() throws Exception {
        Bundle bundle = run(jar("a", 1));

        assertRejected("it has no working component" + RESTORED, () -> update(bundle, jar("a", 2, Trait.NO_COMPONENT)));
    }

    @Test
    void onlyALibraryMayLoseItsActivator() throws Exception {
        Bundle bundle = run(jar("a", 1, Trait.NO_COMPONENT));

        assertRejected(
                "it has neither an activator nor a working component" + RESTORED,
                () -> update(bundle, jar("a", 2, Trait.NO_COMPONENT, Trait.NO_ACTIVATOR)));
        update(bundle, framework.jar("a", 3, EXPORTS_P, Trait.NO_COMPONENT, Trait.NO_ACTIVATOR));

        assertBundles("a3");
    }

    @Test
    void factoryWorksWithoutAnInstanceUnlessItLacksAService() throws Exception {
        Bundle bundle = run(jar("a", 1));

        update(bundle, jar("a", 2, Trait.FACTORY));
        assertRejected(RESTORED, () -> update(bundle, jar("a", 3, Trait.FACTORY, Trait.NEEDS_SERVICE)));

        assertBundles("a2");
    }

    @Test
    void oneOfSeveralComponentsMayBeRemovedButMustNotBreak() throws Exception {
        Bundle bundle = run(jar("a", 1, Trait.NO_ACTIVATOR, Trait.SECOND_COMPONENT));

        assertRejected(
                "javax.sql.DataSource" + RESTORED,
                () -> update(bundle, jar("a", 2, Trait.SECOND_COMPONENT, Trait.NEEDS_SERVICE)));
        update(bundle, jar("a", 3, Trait.NO_ACTIVATOR, Trait.SECOND_COMPONENT, Trait.NO_COMPONENT));

        assertBundles("a3");
    }

    @Test
    void newComponentMayWaitForItsSettings() throws Exception {
        Bundle bundle = run(jar("a", 1, Trait.SECOND_COMPONENT, Trait.NO_COMPONENT));

        update(bundle, jar("a", 2, Trait.SECOND_COMPONENT, Trait.NEEDS_CONFIGURATION));

        assertEquals(
                "runs, but its component part waits for the configuration part",
                replacer.parts(bundle).summary());
    }

    @Test
    void waitingBundleCanBeUpdatedAndRevertedTo() throws Exception {
        Path waiting = jar("a", 1, Trait.NEEDS_SERVICE);
        Bundle bundle = install(waiting);
        replacer.start(bundle, 0);
        assertEquals(
                "is waiting: its component part waits for the service javax.sql.DataSource",
                replacer.parts(bundle).summary());

        update(bundle, jar("a", 2, Trait.NEEDS_CONFIGURATION));
        update(bundle, jar("a", 3));
        try (BundleJar jar = replacer.read(waiting)) {
            replacer.revert(Map.of(bundle, jar));
        }

        assertBundles("a1");
    }

    @Test
    void bundleWhoseNewContentCannotBeStoredRestartsWithoutUsingTheDisk() throws Exception {
        Bundle bundle = run(jar("a", 1));
        framework.context().addBundleListener((SynchronousBundleListener) event -> {
            if (event.getType() == BundleEvent.STOPPED && event.getBundle().equals(bundle)) {
                Stream.of(framework.context().getDataFile("replacement").listFiles())
                        .forEach(copy -> assertTrue(copy.delete()));
            }
        });

        assertRejected(RESTORED, () -> update(bundle, jar("a", 2)));

        assertBundles("a1");
    }

    @Test
    void failedRollbackIsNotReportedAsARestoration() throws Exception {
        Bundle bundle = run(jar("a", 1, FAULTY_PROVIDER));

        assertRejected(
                "COMPONENT_FAILS in version 2.0.0; the previous version fails too: its provider failed: it damages packets",
                () -> update(bundle, jar("a", 2, COMPONENT_FAILS)));
    }

    @Test
    void stoppedBundleStaysStopped() throws Exception {
        Bundle bundle = run(jar("a", 1));
        bundle.stop();

        update(bundle, jar("a", 2, START_FAILS));

        assertBundles("a2?");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void updateKeepsWhetherTheBundleStartsWithTheFramework(boolean isPersistent) throws Exception {
        Bundle bundle = install(jar("a", 1));
        bundle.start(isPersistent ? 0 : Bundle.START_TRANSIENT);

        update(bundle, jar("a", 2));

        assertBundles("a2");
        assertEquals(isPersistent, bundle.adapt(BundleStartLevel.class).isPersistentlyStarted());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lazyBundleIsActivatedOnlyIfItWasInUse(boolean isInUse) throws Exception {
        Map<String, String> lazy = Map.of(Constants.BUNDLE_ACTIVATIONPOLICY, Constants.ACTIVATION_LAZY);
        Bundle bundle = install(framework.jar("a", 1, lazy));
        bundle.start(isInUse ? 0 : Bundle.START_ACTIVATION_POLICY);

        update(bundle, framework.jar("a", 2, lazy));

        assertEquals(isInUse ? Bundle.ACTIVE : Bundle.STARTING, bundle.getState());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void userChangesToTheNewLibraryOnlyIfTheUpdateRewires(boolean rewires) throws Exception {
        Bundle library = run(framework.jar("library", 1, EXPORTS_P));
        Bundle user = run(framework.jar("user", 1, IMPORTS_P));
        BundleWiring before = user.adapt(BundleWiring.class);

        update(Map.of(library, framework.jar("library", 2, EXPORTS_P)), rewires);

        assertBundles("library2 user1");
        assertEquals(!rewires, before.isCurrent());
    }

    @Test
    void libraryThatBreaksItsUserIsRolledBack() throws Exception {
        Bundle library = run(framework.jar("library", 1, EXPORTS_P));
        run(framework.jar("user", 1, IMPORTS_P));

        assertRejected(
                "the bundle user needs it, but it does not resolve: nothing provides (osgi.wiring.package=p)"
                        + RESTORED,
                () -> update(library, framework.jar("library", 2, EXPORTS_Q)));

        assertBundles("library1 user1");
    }

    @Test
    void failureOfOneBundleRollsBackAllThatWereUpdatedWithIt() throws Exception {
        Map<Bundle, Path> files = Map.of(run(jar("a", 1)), jar("a", 2), run(jar("b", 1)), jar("b", 2, COMPONENT_FAILS));

        assertRejected(RESTORED, () -> update(files, true));

        assertBundles("a1 b1");
    }

    @Test
    void spareCarriesTheTrafficWhileAProviderIsUpdated() throws Exception {
        Bundle bundle = run(jar("a", 1, PROVIDER));

        update(bundle, jar("a", 2, PROVIDER));

        assertEquals(List.of("+spare-a1", "-a1", "+a2", "-spare-a1"), events);
        assertBundles("a2");
    }

    @Test
    void spareAlsoCoversTheRollback() throws Exception {
        Bundle bundle = ship(jar("a", 1, PROVIDER));

        assertRejected(RESTORED, () -> update(bundle, jar("a", 2, FAULTY_PROVIDER)));

        assertEquals(List.of("+spare-a1", "-a1", "+a2", "-a2", "+a1", "-spare-a1"), events);
        assertBundles("a1");
    }

    @ParameterizedTest
    @CsvSource({"PROVIDER, false", "FAULTY_PROVIDER, true", "STOP_FAILS, true"})
    void onlyAnEarlierVersionWithAWorkingProviderReplacesTheSpare(Trait ofEarlier, boolean needsSpare)
            throws Exception {
        ship(jar("a", 1, ofEarlier));
        Bundle bundle = run(jar("a", 2, PROVIDER));

        update(bundle, jar("a", 3, PROVIDER));

        assertEquals(needsSpare, events.contains("+spare-a2"), events::toString);
        assertBundles("a1 a3");
    }

    @Test
    void providerThatCannotRunTwiceIsUpdatedWithoutASpare() throws Exception {
        Bundle bundle = ship(jar("a", 1, PROVIDER, RUNS_ONLY_ONCE));

        update(bundle, jar("a", 2, PROVIDER));

        assertBundles("a2");
    }

    @Test
    void distributionsProviderStaysAsTheSpareUntilItsVersionReturns() throws Exception {
        Path shipped = jar("a", 1, PROVIDER);
        Bundle bundle = ship(shipped);

        update(bundle, jar("a", 2, PROVIDER));
        assertBundles("a2 spare-a1");
        update(bundle, jar("a", 3, PROVIDER));
        assertBundles("a3 spare-a1");
        assertFalse(events.contains("-spare-a1"), events::toString);

        update(bundle, shipped);
        assertBundles("a1");
    }

    @Test
    void spareDoesNotStayIfOtherBundlesCouldWireToIt() throws Exception {
        Bundle bundle = ship(framework.jar("a", 1, EXPORTS_P, PROVIDER));

        update(bundle, framework.jar("a", 2, EXPORTS_P, PROVIDER));

        assertBundles("a2");
    }

    @Test
    void spareDoesNotStayIfTheBundleGetsAnotherName() throws Exception {
        Bundle bundle = ship(jar("a", 1, PROVIDER));

        update(bundle, jar("b", 2, PROVIDER));

        assertBundles("b2");
    }

    private Path jar(String name, int version, Trait... traits) throws IOException {
        return framework.jar(name, version, Map.of(), traits);
    }

    private Bundle install(Path jar) throws BundleException {
        return framework.context().installBundle(jar.toUri().toString());
    }

    private Bundle run(Path jar) throws BundleException {
        return start(install(jar));
    }

    /** Runs a jar as a bundle of the distribution. */
    private Bundle ship(Path jar) throws BundleException {
        return start(framework.context().installBundle("reference:" + jar.toUri()));
    }

    private Bundle start(Bundle bundle) throws BundleException {
        bundle.start();
        events.clear();
        return bundle;
    }

    private void update(Bundle bundle, Path file) throws Exception {
        update(Map.of(bundle, file), true);
    }

    private void update(Map<Bundle, Path> files, boolean rewires) throws Exception {
        Map<Bundle, BundleJar> jars = new TreeMap<>();
        try {
            for (Map.Entry<Bundle, Path> file : files.entrySet()) {
                jars.put(file.getKey(), replacer.read(file.getValue()));
            }
            replacer.update(jars, rewires);
        } finally {
            jars.values().forEach(BundleJar::close);
        }
    }

    private static void assertRejected(String ending, Executable update) {
        String message =
                String.valueOf(assertThrows(BundleException.class, update).getMessage());
        assertTrue(message.endsWith(ending), message);
    }

    /** Compares the labels of the test's bundles. A bundle that is not active has a question mark. */
    private void assertBundles(String expected) {
        assertEquals(
                expected,
                Stream.of(framework.context().getBundles())
                        .filter(bundle -> bundle.getHeaders().get(TestBundle.TRAITS_HEADER) != null)
                        .map(bundle -> label(bundle) + (bundle.getState() == Bundle.ACTIVE ? "" : "?"))
                        .sorted()
                        .collect(Collectors.joining(" ")));
    }

    private static String label(Bundle bundle) {
        return (BundleReplacer.isSpare(bundle) ? "spare-" : "")
                + bundle.getSymbolicName()
                + bundle.getVersion().getMajor();
    }
}
