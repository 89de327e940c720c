package carousel.blocks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cpg.Cpg;
import carousel.api.cpg.GroupMember;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Proxy;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

/** Upgrades the members of a group from the released jar of 0.2.0 one by one, under load and with partitions. */
@SuppressWarnings("FutureReturnValueIgnored") // The callbacks record the results.
class MixedReleasesTest {
    private static final Path JAR =
            Path.of("../../cnf/released/carousel/carousel.blocks/0.2.0/carousel.blocks-0.2.0.jar");
    private static final int SEEDS = 30;

    /** Takes the package carousel.blocks from the released jar. */
    private static final class ReleasedClasses extends URLClassLoader {
        ReleasedClasses() throws IOException {
            super(new URL[] {JAR.toUri().toURL()}, MixedReleasesTest.class.getClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            Class<?> loaded = findLoadedClass(name);
            if (loaded != null) {
                return loaded;
            }
            return name.startsWith("carousel.blocks.") ? findClass(name) : super.loadClass(name, resolve);
        }
    }

    /** Records each command, followed by its stamp. */
    private static final class Journal implements StateMachine {
        final List<Long> values = new ArrayList<>();

        @Override
        public byte[] apply(GroupMember sender, long stamp, ByteBuffer bytes) {
            values.addAll(List.of(bytes.getLong(), stamp));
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

        void startReleased(ClassLoader released, int node) throws ReflectiveOperationException {
            Journal journal = new Journal();
            Class<?> machineType = released.loadClass(StateMachine.class.getName());
            Object machine = Proxy.newProxyInstance(
                    released,
                    new Class<?>[] {machineType},
                    (proxy, method, arguments) -> StateMachine.class
                            .getMethod(method.getName(), method.getParameterTypes())
                            .invoke(journal, arguments));
            Constructor<?> constructor = released.loadClass(ReplicatedState.class.getName())
                    .getDeclaredConstructor(
                            Cpg.class, String.class, int.class, machineType, Executor.class, LongSupplier.class);
            constructor.setAccessible(true);
            LongSupplier clock = group::clockMillis;
            states.put(node, (AutoCloseable)
                    constructor.newInstance(group.cpg(node), "journal", 3, machine, group.executor(), clock));
            journals.put(node, journal);
        }

        void upgrade(int node) throws Exception {
            Objects.requireNonNull(states.get(node)).close();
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

    @Test
    void rollingUpgradeKeepsCommandsAndStampOrder() throws Exception {
        try (ReleasedClasses released = new ReleasedClasses()) {
            for (long seed = 1; seed <= SEEDS; seed++) {
                Run run = new Run(seed);
                for (int node = 1; node <= 3; node++) {
                    run.startReleased(released, node);
                }
                run.expectAllToWrite("seed " + seed);
                for (int upgraded = 1; upgraded <= 3; upgraded++) {
                    run.load(false);
                    run.upgrade((int) (seed + upgraded) % 3 + 1);
                    run.load(false);
                    run.expectAllToWrite("seed " + seed);
                    // With two upgraded members, a partition would end the upgrade before the third has been restarted.
                    run.load(upgraded != 2);
                    run.group.change(List.of(Set.of(1, 2, 3)));
                    run.expectAllToWrite("seed " + seed);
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
            assertTrue(i == 0 || values.get(i + 1) > values.get(i - 1), context + ": stamps increase");
        }
        assertTrue(applied.containsAll(run.done), context + ": no completed command is lost");
    }
}
