package carousel.itest.simulator.mutation;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import carousel.itest.simulator.plan.Experiment;
import carousel.itest.simulator.plan.PlanFormatException;
import carousel.itest.simulator.plan.PlanReader;
import carousel.totem.internal.TotemComponent;
import java.io.File;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Each property of singletons holds in a scenario, and fails in the same scenario after a deliberate bug. */
@Tag("long")
class SingletonMutationTest {
    /** Node 1 starts first and is part of the first quorate ring, so it becomes the owner. */
    private static final String CLUSTER = "nodes 3; links 1; traffic 1/s; seconds 45; at 0 start 1; at 1 start all; ";

    private static final Mutation NO_STOP_TIME = Mutation.of(
            "the successor does not wait for the stop time",
            "TakeoverDelay",
            "long evictedNanos = endOfDelay(0);",
            "long evictedNanos = loop.nanoTime();");

    private static final Mutation NO_GUARD_DEADLINE =
            Mutation.of("the guard gets no lease", "InstanceLease", "holder = next;", "");

    private static final Mutation NO_EXPIRY = Mutation.of(
                    "an instance outlives its permit and its lease", "Permit", "kill = action;", "")
            .and("return lease;", "return new InstanceLease(carousel.api.totem.Lease.NOT_REQUIRED, () -> 0, () -> 0);");

    private static final Mutation FALLING_TOKENS = Mutation.of(
            "an instance gets a token that falls with time",
            "Permit",
            "public long token() { return token;",
            "public long token() { return Long.MAX_VALUE - token;");

    @TempDir
    Path directory = Path.of("");

    static List<Arguments> cases() {
        return List.of(
                arguments("G-1", NO_STOP_TIME, "at 20 partition 1"),
                arguments("G-1", NO_GUARD_DEADLINE, "at 20 pause 1 15000 ms"),
                arguments("G-2", FALLING_TOKENS, "at 20 poweroff 1"),
                arguments("G-4", NO_EXPIRY, "at 20 freeze 1 15000 ms"));
    }

    /** Runs a scenario with the classes of its own class loader. */
    public static final class Scenario {
        private Scenario() {}

        public static void run(String lines) throws PlanFormatException {
            new Experiment(PlanReader.read(List.of(lines.split(";", -1)), 0, 0), 1, new TotemComponent()).run();
        }
    }

    @ParameterizedTest
    @MethodSource("cases")
    void detectsTheBug(String property, Mutation bug, String steps) throws Exception {
        Scenario.run(CLUSTER + steps);
        MutantLoader.compile(bug, "services/sam", directory);
        // The simulator links to the placement directly, so it must be loaded again too.
        List<URL> urls = new ArrayList<>(List.of(directory.toUri().toURL()));
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            urls.add(Path.of(entry).toUri().toURL());
        }
        try (URLClassLoader mutant =
                new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            Method run = mutant.loadClass(Scenario.class.getName()).getMethod("run", String.class);
            String failure = String.valueOf(
                    assertThrows(InvocationTargetException.class, () -> run.invoke(null, CLUSTER + steps))
                            .getCause());
            assertTrue(failure.contains("Violation: " + property + ":"), failure);
        }
    }
}
