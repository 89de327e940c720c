package carousel.itests.platform;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import carousel.api.internal.diagnosis.Problem;
import carousel.itests.fixture.Await;
import carousel.itests.fixture.Essential;
import java.io.Flushable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import javax.inject.Inject;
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

/** An update must provide what its predecessor provided, and no start or stop may hang. Each test has its own bundles. */
@RunWith(NodeExam.class)
@ExamReactorStrategy(PerClass.class)
public class FaultyServiceIT {
    private static final Set<ServiceFault> QUICK_FAULTS =
            EnumSet.range(ServiceFault.THROWS_IN_ACTIVATE, ServiceFault.ID_OF_ANOTHER_SERVICE);

    private static final Set<ServiceFault> COMMON_FAULTS = EnumSet.of(
            ServiceFault.THROWS_IN_ACTIVATE,
            ServiceFault.LACKS_CLASS_IN_ATTACH,
            ServiceFault.LACKS_DESCRIPTOR,
            ServiceFault.UNSATISFIED_REFERENCE);

    @Inject
    private BundleContext context;

    private ExamNode node;

    @Configuration
    public Option[] configuration() throws IOException {
        return ExamOptions.node(ExamOptions.plan(1));
    }

    @Before
    public void awaitNode() throws InterruptedException {
        node = new ExamNode(context);
    }

    @Test
    @Category(Essential.class)
    public void commonMistakesAreRolledBack() throws Exception {
        for (Way way : Way.values()) {
            assertRollsBack(new EchoBundle("common", 40, false), way, COMMON_FAULTS);
        }
    }

    @Test
    public void otherMistakesAreRolledBack() throws Exception {
        EnumSet<ServiceFault> others = EnumSet.copyOf(QUICK_FAULTS);
        others.removeAll(COMMON_FAULTS);
        for (Way way : Way.values()) {
            assertRollsBack(new EchoBundle("other", 41, false), way, others);
        }
    }

    @Test
    public void workingComponentDoesNotExcuseALostService() throws Exception {
        assertRollsBack(new EchoBundle("helped", 43, true), Way.SHELL, QUICK_FAULTS);
    }

    @Test
    public void hangingActivationIsInterruptedAndRolledBack() throws Exception {
        for (Way way : Way.values()) {
            assertRollsBack(new EchoBundle("hanging", 44, false), way, Set.of(ServiceFault.HANGS_IN_ACTIVATE));
        }
    }

    /** Also checks that the node accepts a correct version afterwards. */
    private void assertRollsBack(EchoBundle echo, Way way, Set<ServiceFault> faults) throws Exception {
        deployWorking(echo, way, ServiceFault.NONE, "1.0.0");
        for (ServiceFault fault : faults) {
            Path jar = echo.write(fault, "2.0." + List.of(ServiceFault.values()).indexOf(fault), node.jars());
            Optional<String> rejection = way.update(node.state(), echo.symbolicName(), jar);
            assertTrue(
                    fault + " through " + way + ": " + rejection,
                    rejection
                            .filter(Pattern.compile(fault.rejection).asPredicate())
                            .isPresent());
            assertEquals("1.0.0", node.bundle(echo.symbolicName()).getVersion().toString());
            echo.awaitWorking(node.state(), "1.0.0");
        }
        deployWorking(echo, way, ServiceFault.NONE, "3.0.0");
        remove(echo, way);
    }

    @Test
    public void hangingDeactivationIsInterruptedInAnUpdate() throws Exception {
        EchoBundle echo = new EchoBundle("updated", 45, false);
        deployWorking(echo, Way.SHELL, ServiceFault.HANGS_IN_DEACTIVATE, "1.0.0");
        deployWorking(echo, Way.SHELL, ServiceFault.NONE, "2.0.0");
        remove(echo, Way.SHELL);
    }

    @Test
    public void hangingDeactivationIsInterruptedInARemoval() throws Exception {
        EchoBundle echo = new EchoBundle("removed", 46, false);
        deployWorking(echo, Way.DIRECTORY, ServiceFault.HANGS_IN_DEACTIVATE, "1.0.0");
        remove(echo, Way.DIRECTORY);
    }

    @Test
    public void hangingFirstStartIsInterruptedAndReported() throws Exception {
        EchoBundle echo = new EchoBundle("first", 47, false);
        Path jar = echo.write(ServiceFault.HANGS_IN_ACTIVATE, "1.0.0", node.jars());
        Optional<String> failure = Way.SHELL.install(node.state(), echo.symbolicName(), jar);
        assertTrue(failure.toString(), failure.orElse("").contains(ServiceFault.HANGS_IN_ACTIVATE.rejection));
        assertEquals(Bundle.RESOLVED, node.bundle(echo.symbolicName()).getState());
        // This command gets every service, which would activate a failed component again.
        assertTrue(node.shell("providers").contains(echo.symbolicName()));
        awaitProblem(echo.symbolicName());
        remove(echo, Way.SHELL);
    }

    @Test
    public void hangingFileDoesNotBlockTheNextOne() throws Exception {
        EchoBundle echo = new EchoBundle("blocking", 52, false);
        dropWithoutWaiting(echo, ServiceFault.HANGS_IN_ACTIVATE);
        Await.until(
                echo + " is installed", () -> !node.bundles(echo.symbolicName()).isEmpty());
        EchoBundle next = new EchoBundle("next", 53, false);
        deployWorking(next, Way.DIRECTORY, ServiceFault.NONE, "1.0.0");
        awaitProblem(echo.symbolicName());
        remove(echo, Way.DIRECTORY);
        remove(next, Way.DIRECTORY);
    }

    @Test
    @Category(Essential.class)
    public void updateMayRemoveOneComponentOfSeveral() throws Exception {
        for (Way way : Way.values()) {
            deployWorking(new EchoBundle("reduced", 48, true), way, ServiceFault.NONE, "1.0.0");
            EchoBundle reduced = new EchoBundle("reduced", 48, false);
            deployWorking(reduced, way, ServiceFault.NONE, "2.0.0");
            remove(reduced, way);
        }
    }

    @Test
    @Category(Essential.class)
    public void firstDeploymentWaitsForItsSettings() throws Exception {
        for (Way way : Way.values()) {
            EchoBundle echo =
                    new EchoBundle("configured" + List.of(Way.values()).indexOf(way), 49, false);
            deploy(echo, way, ServiceFault.REQUIRES_SETTINGS, "1.0.0");
            awaitWaiting(echo, "(setting|configuration)");
            Files.writeString(node.state().resolveSibling("etc/" + echo.symbolicName() + ".cfg"), "limit=1\n");
            echo.awaitWorking(node.state(), "1.0.0");
            assertFalse(node.shell("providers").contains("waiting"));
            remove(echo, way);
        }
    }

    @Test
    @Category(Essential.class)
    public void firstDeploymentWaitsForAnotherService() throws Exception {
        EchoBundle echo = new EchoBundle("needy", 50, false);
        for (Way way : Way.values()) {
            deploy(echo, way, ServiceFault.UNSATISFIED_REFERENCE, "1.0.0");
            awaitWaiting(echo, "java.io.Flushable");
            var journal = context.registerService(Flushable.class, () -> {}, null);
            try {
                echo.awaitWorking(node.state(), "1.0.0");
                remove(echo, way);
            } finally {
                journal.unregister();
            }
        }
    }

    @Test
    @Category(Essential.class)
    public void secondServiceWithAUsedIdIsRejected() throws Exception {
        EchoBundle owner = new EchoBundle("owner", 51, false);
        EchoBundle rival = new EchoBundle("rival", 51, false);
        deployWorking(owner, Way.CLUSTER, ServiceFault.NONE, "1.0.0");
        Path jar = rival.write(ServiceFault.NONE, "1.0.0", node.jars());
        for (Way way : List.of(Way.CLUSTER, Way.SHELL, Way.DIRECTORY)) {
            String rejection =
                    way.install(node.state(), rival.symbolicName(), jar).orElse("");
            assertTrue(way + ": " + rejection, rejection.contains("has the id 51, which the service owner uses"));
            if (way == Way.SHELL) {
                assertEquals(Bundle.RESOLVED, node.bundle(rival.symbolicName()).getState());
                node.remove(way, rival.symbolicName());
            }
            assertEquals(List.of(), node.bundles(rival.symbolicName()));
        }
        node.shell("bundle:restart " + owner.symbolicName());
        owner.awaitWorking(node.state(), "1.0.0");

        node.remove(Way.CLUSTER, owner.symbolicName());
        deployWorking(rival, Way.DIRECTORY, ServiceFault.NONE, "2.0.0");
        remove(rival, Way.DIRECTORY);
    }

    private void dropWithoutWaiting(EchoBundle echo, ServiceFault fault) throws IOException {
        Path jar = echo.write(fault, "1.0.0", node.jars());
        Files.move(jar, node.deployDirectory().resolve(jar.getFileName()));
    }

    private void deploy(EchoBundle echo, Way way, ServiceFault fault, String version) throws Exception {
        node.deploy(way, echo.symbolicName(), echo.write(fault, version, node.jars()));
    }

    private void deployWorking(EchoBundle echo, Way way, ServiceFault fault, String version) throws Exception {
        deploy(echo, way, fault, version);
        echo.awaitWorking(node.state(), version);
    }

    /** Removes a bundle, which must leave neither its service nor a problem. */
    private void remove(EchoBundle echo, Way way) throws Exception {
        node.remove(way, echo.symbolicName());
        Await.untilAsserted("nothing is left of " + echo, () -> {
            assertFalse(node.status().services().containsValue(echo.name()));
            assertEquals(List.of(), problems(echo.symbolicName()));
        });
    }

    private void awaitWaiting(EchoBundle echo, String need) throws InterruptedException {
        String pattern = echo.symbolicName() + " .*\\s+waiting: .*" + need;
        Await.untilAsserted(echo + " is listed as waiting for " + need, () -> {
            String list = node.shell("providers");
            assertTrue(list, Pattern.compile(pattern).matcher(list).find());
        });
    }

    private void awaitProblem(String pattern) throws InterruptedException {
        Await.untilAsserted(
                "the node reports " + pattern,
                () -> assertFalse(node.problems().toString(), problems(pattern).isEmpty()));
    }

    private List<String> problems(String pattern) throws Exception {
        return node.problems().stream()
                .filter(Problem::isFault)
                .map(Problem::message)
                .filter(Pattern.compile(pattern).asPredicate())
                .toList();
    }
}
