package carousel.embedded;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cpg.Cpg;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Upgrades an application one member at a time from the released jar carousel.blocks 0.2.0. */
@Timeout(240)
class ApplicationUpgradeTest {
    private static final Path RELEASED =
            Path.of("../../cnf/released/carousel/carousel.blocks/0.2.0/carousel.blocks-0.2.0.jar");
    private static final int SIZE = 3;

    private final Map<Integer, Application> applications = new HashMap<>();
    private final Map<String, String> expected = new TreeMap<>();
    private long lastToken;
    private long lastCount;

    /** Takes the package carousel.blocks from the released jar, and all other classes from the test. */
    private static final class Release extends URLClassLoader {
        Release() throws IOException {
            super(new URL[] {RELEASED.toRealPath().toUri().toURL()}, Release.class.getClassLoader());
        }

        @Override
        protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.startsWith("carousel.blocks.")) {
                return super.loadClass(name, resolve);
            }
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? findClass(name) : loaded;
        }
    }

    /** The objects of one instance. They are called by reflection, because both versions have the same class names. */
    private record Application(Object map, Object counter, Object lock) {
        static Application join(ClassLoader version, Cpg cpg) throws Exception {
            return new Application(
                    join(version, "ReplicatedMap", cpg),
                    join(version, "ReplicatedCounter", cpg),
                    join(version, "ClusterLock", cpg));
        }

        private static Object join(ClassLoader version, String type, Cpg cpg) throws Exception {
            return version.loadClass("carousel.blocks." + type)
                    .getMethod("join", Cpg.class, String.class, int.class)
                    .invoke(null, cpg, type, SIZE);
        }

        void awaitReady() throws Exception {
            call(map, "ready");
            call(counter, "ready");
        }
    }

    /** Calls a public method, and waits for the result if that is a future. */
    private static Object call(Object target, String name, Object... arguments) throws Exception {
        for (var method : target.getClass().getMethods()) {
            if (method.getName().equals(name) && method.getParameterCount() == arguments.length) {
                Object result = method.invoke(target, arguments);
                return result instanceof CompletableFuture<?> future ? future.get(60, SECONDS) : result;
            }
        }
        throw new NoSuchMethodException(name);
    }

    private Application application(int id) {
        return Objects.requireNonNull(applications.get(id));
    }

    @Test
    void rollingUpgradeKeepsMapCounterAndTokenOrder() throws Exception {
        try (Release release = new Release();
                LoopbackNodes cluster = new LoopbackNodes(SIZE)) {
            cluster.start(id -> cluster.builder(id, SIZE), 1, 2, 3);
            for (int id = 1; id <= SIZE; id++) {
                applications.put(id, Application.join(release, cluster.node(id).cpg()));
            }
            useOnEveryMember("released");
            for (int id = 1; id <= SIZE; id++) {
                takeLock(id); // The member stops while it holds the lock.
                cluster.node(id).close();
                use(id % SIZE + 1, "without " + id);
                cluster.start(restarted -> cluster.builder(restarted, SIZE), id);
                applications.put(
                        id,
                        Application.join(
                                getClass().getClassLoader(), cluster.node(id).cpg()));
                useOnEveryMember("upgraded " + id);
            }
        }
    }

    private void useOnEveryMember(String phase) throws Exception {
        for (int id = 1; id <= SIZE; id++) {
            use(id, phase);
        }
    }

    private void use(int id, String phase) throws Exception {
        Application application = application(id);
        application.awaitReady();
        expected.put(phase + " on " + id, "ü" + id);
        call(application.map(), "put", phase + " on " + id, "ü" + id);
        assertEquals(expected, call(application.map(), "snapshot"), phase);
        assertEquals(++lastCount, call(application.counter(), "add", 1L), phase);
        call(takeLock(id), "close");
    }

    private Object takeLock(int id) throws Exception {
        Object holding = call(application(id).lock(), "acquire");
        long token = (Long) call(holding, "token");
        assertTrue(token > lastToken, "token " + token + " after " + lastToken);
        lastToken = token;
        return holding;
    }
}
