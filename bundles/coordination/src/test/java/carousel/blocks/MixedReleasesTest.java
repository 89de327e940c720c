package carousel.blocks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cpg.GroupMember;
import carousel.blocks.internal.replication.Environment;
import carousel.itest.doubles.PreviousRelease;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Proxy;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs members from the released jars next to current ones. */
@SuppressWarnings("FutureReturnValueIgnored") // The callbacks record the results.
class MixedReleasesTest {
    private static final int SEEDS = 15;

    /** Prefers the classes of a released jar. */
    private static final class ReleasedClasses extends URLClassLoader {
        ReleasedClasses(String release) throws IOException {
            super(
                    new URL[] {
                        Path.of(
                                        "../../cnf/released/carousel/carousel.blocks",
                                        release,
                                        "carousel.blocks-" + release + ".jar")
                                .toUri()
                                .toURL()
                    },
                    MixedReleasesTest.class.getClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            Class<?> loaded = findLoadedClass(name);
            if (loaded != null) {
                return loaded;
            }
            return findResource(name.replace('.', '/') + ".class") != null
                    ? findClass(name)
                    : super.loadClass(name, resolve);
        }
    }

    /** Records each command, followed by its revision. */
    private static final class Journal implements StateMachine {
        final List<Long> values = new ArrayList<>();

        @Override
        public byte[] apply(GroupMember sender, long revision, ByteBuffer bytes) {
            values.addAll(List.of(bytes.getLong(), revision));
            return new byte[0];
        }

        @Override
        public byte[] save() {
            ByteBuffer saved = ByteBuffer.allocate(Long.BYTES * values.size());
            values.forEach(saved::putLong);
            return saved.array();
        }

        @Override
        public void load(byte[] saved) {
            values.clear();
            for (ByteBuffer bytes = ByteBuffer.wrap(saved); bytes.hasRemaining(); ) {
                values.add(bytes.getLong());
            }
        }
    }

    private static final class Run {
        final TimedGroup group;
        final Random random;
        final Map<Integer, AutoCloseable> states = new TreeMap<>();
        final Map<Integer, Journal> journals = new TreeMap<>();
        final Set<Long> done = new HashSet<>();
        long last;

        Run(long seed) {
            group = new TimedGroup(seed, 3);
            random = new Random(seed);
        }

        void startReleased(ClassLoader released, int node) throws Exception {
            Journal journal = new Journal();
            Class<?> machineType = released.loadClass(StateMachine.class.getName());
            Object machine = Proxy.newProxyInstance(
                    released,
                    new Class<?>[] {machineType},
                    (proxy, method, arguments) -> StateMachine.class
                            .getMethod(method.getName(), method.getParameterTypes())
                            .invoke(journal, arguments));
            Constructor<?> constructor = Arrays.stream(
                            released.loadClass(ReplicatedState.class.getName()).getDeclaredConstructors())
                    .filter(candidate -> candidate.getParameterCount() == 6)
                    .findFirst()
                    .orElseThrow();
            constructor.setAccessible(true);
            Environment environment = group.environment();
            Object last = Proxy.newProxyInstance(
                    released,
                    new Class<?>[] {constructor.getParameterTypes()[5]},
                    (proxy, method, arguments) -> Environment.class
                            .getMethod(method.getName(), method.getParameterTypes())
                            .invoke(environment, arguments));
            close(node);
            states.put(node, (AutoCloseable)
                    constructor.newInstance(group.cpg(node), "journal", 3, machine, group.executor(), last));
            journals.put(node, journal);
        }

        void close(int node) throws Exception {
            AutoCloseable state = states.remove(node);
            if (state != null) {
                state.close();
            }
        }

        void upgrade(int node) throws Exception {
            close(node);
            Journal journal = new Journal();
            states.put(
                    node,
                    new ReplicatedState(group.cpg(node), "journal", 3, journal, group.executor(), group.environment()));
            journals.put(node, journal);
        }

        void submit(int node) throws ReflectiveOperationException {
            long command = ++last;
            Object state = Objects.requireNonNull(states.get(node));
            ((CompletableFuture<?>) state.getClass()
                            .getMethod("submit", ByteBuffer.class)
                            .invoke(state, ByteBuffer.allocate(Long.BYTES).putLong(0, command)))
                    .thenRun(() -> done.add(command));
        }

        void load(boolean hasPartitions) throws ReflectiveOperationException {
            for (int i = 0; i < 10; i++) {
                submit(1 + random.nextInt(3));
                for (int steps = random.nextInt(60); steps > 0; steps--) {
                    group.step();
                }
                if (hasPartitions) {
                    group.stepWithRandomPartitions(random);
                }
            }
        }

        void expectAllToWrite(String context) throws ReflectiveOperationException {
            group.advance(5000);
            for (int node = 1; node <= 3; node++) {
                submit(node);
                group.settle();
                assertTrue(done.contains(last), context + ": node " + node + " writes");
            }
        }
    }

    private static Run startReleased(long seed, ClassLoader released, boolean usesRing) throws Exception {
        Run run = new Run(seed);
        for (int node = 1; node <= 3; node++) {
            if (usesRing) {
                run.group.disableDatagrams(node);
            }
            run.startReleased(released, node);
        }
        run.expectAllToWrite("seed " + seed);
        return run;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rollingUpgradeAndRollbackKeepCommandsAndRevisionOrder(boolean usesRing) throws Exception {
        try (ReleasedClasses released = new ReleasedClasses(PreviousRelease.VERSION)) {
            for (long seed = 1; seed <= SEEDS; seed++) {
                Run run = startReleased(seed, released, usesRing);
                for (int step = 1; step <= 4; step++) {
                    int node = (int) (seed + step) % 3 + 1;
                    run.load(false);
                    if (step <= 3) {
                        run.upgrade(node);
                    } else {
                        run.startReleased(released, node);
                    }
                    run.load(false);
                    run.expectAllToWrite("seed " + seed);
                    run.load(true);
                    run.group.heal();
                    run.expectAllToWrite("seed " + seed);
                    long datagrams = run.group.datagramCount();
                    run.expectAllToWrite("seed " + seed);
                    assertEquals(!usesRing, run.group.datagramCount() > datagrams, "both releases use datagrams");
                }
                check(run, "seed " + seed);
            }
        }
    }

    private static void check(Run run, String context) {
        List<Long> values = Objects.requireNonNull(run.journals.get(1)).values;
        run.journals.values().forEach(journal -> assertEquals(values, journal.values, context));
        Set<Long> applied = new HashSet<>();
        for (int i = 0; i < values.size(); i += 2) {
            assertTrue(applied.add(values.get(i)), context + ": each command once");
            assertTrue(i == 0 || values.get(i + 1) > values.get(i - 1), context + ": revisions increase");
        }
        assertTrue(applied.containsAll(run.done), context + ": no completed command is lost");
    }
}
