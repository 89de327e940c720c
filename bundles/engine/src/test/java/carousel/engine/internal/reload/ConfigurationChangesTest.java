package carousel.engine.internal.reload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.CorosyncException;
import carousel.api.cmap.CmapValue;
import carousel.api.config.ClusterConfiguration;
import carousel.api.config.ConfigurationException;
import carousel.api.config.ConfigurationProblem;
import carousel.api.config.NodeConfiguration;
import carousel.api.config.ReloadPlan;
import carousel.api.crypto.CryptoSettings;
import carousel.api.internal.config.ConfigurationDraft;
import carousel.api.service.ClusterService;
import carousel.api.service.PendingReload;
import carousel.engine.internal.Configurations;
import carousel.engine.internal.FakeKnet;
import carousel.engine.internal.FakeTotem;
import carousel.itest.doubles.DirectLoop;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests changes with resolved and unresolved host names. */
class ConfigurationChangesTest implements ConfigurationChanges.Source, ConfigurationChanges.Node {
    private static final CryptoSettings OLD_KEY = key(1);
    private static final CryptoSettings NEW_KEY = key(2);

    private final List<String> log = new ArrayList<>();
    private final DirectLoop loop = new DirectLoop();
    private final ClusterConfiguration before = encrypted(OLD_KEY);
    private ClusterConfiguration after = encrypted(NEW_KEY);
    private final RunningConfiguration live =
            new RunningConfiguration(before, new FakeKnet(log), new FakeTotem(log), settings -> {});

    /** The operations that wait for the disk; null while the disk responds. */
    private @Nullable List<Runnable> stalled;

    private final FileOperations files = new FileOperations(loop, this::useDisk, () -> 4);
    private final ConfigurationChanges changes = new ConfigurationChanges(this, live, loop, files, this);

    private final Draft draft = new Draft();
    private Set<Integer> members = Set.of(1, 2, 3);
    private boolean stopped;

    private static CryptoSettings key(int fill) {
        byte[] key = new byte[128];
        key[0] = (byte) fill;
        return new CryptoSettings("openssl", "aes256", "sha256", key);
    }

    private static ClusterConfiguration encrypted(CryptoSettings key) {
        ClusterConfiguration three = Configurations.threeNodes(Path.of("state"));
        return three.withKnet(three.knet().withCrypto(key));
    }

    /** A file with a host name, that may be unknown. */
    private final class Draft implements ConfigurationDraft {
        final CompletableFuture<Void> lookUp = new CompletableFuture<>();

        @Nullable
        ConfigurationException error;

        @Override
        public CryptoSettings crypto() {
            return NEW_KEY;
        }

        @Override
        public Optional<ReloadPlan> plan(ClusterConfiguration running) throws ConfigurationException {
            if (!lookUp.isDone()) {
                return Optional.empty();
            }
            if (error != null) {
                throw error;
            }
            return Optional.of(Configurations.plan(running, after));
        }

        @Override
        public CompletableFuture<Void> lookUpNames() {
            log.add("look up");
            return lookUp;
        }
    }

    @Override
    public ConfigurationDraft draft(ClusterConfiguration running) {
        log.add("read");
        return draft;
    }

    @Override
    public ConfigurationDraft draft(ClusterConfiguration running, String key, @Nullable CmapValue value) {
        return draft;
    }

    @Override
    public boolean isStopped() {
        return stopped;
    }

    @Override
    public boolean isMember(int nodeId) {
        return members.contains(nodeId);
    }

    @Override
    public void changed(ReloadPlan change, BiConsumer<ClusterService, ReloadPlan> notifier) {
        log.add("changed");
    }

    private void useDisk(Runnable operation) {
        if (stalled == null) {
            operation.run();
        } else {
            stalled.add(operation);
        }
    }

    @Test
    void reloadOnAStalledDiskReturnsAndIsAppliedOnTheLoopLater() {
        draft.lookUp.complete(null);
        List<Runnable> waiting = new ArrayList<>();
        stalled = waiting;
        CompletableFuture<ReloadPlan> result = changes.readAgain().apply();
        CompletableFuture<Boolean> onLoop = result.thenApply(plan -> loop.inEventLoop());
        assertFalse(result.isDone());
        assertEquals(List.of(), takeLog());
        stalled = null;
        waiting.forEach(Runnable::run);
        assertTrue(onLoop.join());
        assertSame(after, live.get());
    }

    @Test
    void rechecksDelayedChangeAgainstCurrentConfiguration() throws ConfigurationException {
        draft.lookUp.complete(null);
        List<Runnable> waiting = new ArrayList<>();
        stalled = waiting;
        CompletableFuture<ReloadPlan> result = changes.change("totem.token", null);
        stalled = null;
        changes.reload();
        waiting.forEach(Runnable::run);
        assertSame(after, result.join().running());
    }

    @Test
    void logFileThatCannotBeOpenedRejectsTheChangeUnlessTheDiskIsStalled() throws IOException {
        IOException error = new IOException("Can't open logfile");
        LogChanges logChanges = new LogChanges(files, settings -> {
            log.add("open");
            throw error;
        });
        assertSame(error, assertThrows(IOException.class, () -> logChanges.apply(before.logging())));
        takeLog();
        List<Runnable> waiting = new ArrayList<>();
        stalled = waiting;
        logChanges.apply(before.logging());
        assertEquals(List.of(), takeLog());
        waiting.forEach(Runnable::run);
        assertEquals(List.of("open"), takeLog());
    }

    private List<String> takeLog() {
        List<String> taken = List.copyOf(log);
        log.clear();
        return taken;
    }

    @Test
    void appliesImmediatelyWithoutHostNames() throws ConfigurationException {
        draft.lookUp.complete(null);
        CompletableFuture<ReloadPlan> result = changes.readAgain().apply();
        assertTrue(result.isDone());
        assertEquals(List.of("read", "crypto 2 " + NEW_KEY, "changed"), takeLog());
        assertSame(after, live.get());
    }

    /** Packets encrypted with the new key are accepted before the host names are resolved. */
    @Test
    void resolvesNamesOffTheLoop() throws ConfigurationException {
        CompletableFuture<ReloadPlan> result = changes.readAgain().apply();
        assertFalse(result.isDone());
        assertEquals(List.of("read", "look up", "crypto 2 " + NEW_KEY), takeLog());
        assertSame(before, live.get());
        draft.lookUp.complete(null);
        assertTrue(result.join().cryptoChanged());
        assertEquals(List.of("changed"), takeLog());
        assertSame(after, live.get());
    }

    @Test
    void discardsKeyOfRejectedFile() throws ConfigurationException {
        PendingReload reload = changes.readAgain();
        CompletableFuture<ReloadPlan> result = reload.apply();
        draft.error = new ConfigurationException(8, List.of(new ConfigurationProblem("f", 0, "no such name", "")));
        draft.lookUp.complete(null);
        CompletionException failure = assertThrows(CompletionException.class, result::join);
        assertInstanceOf(ConfigurationException.class, failure.getCause());
        takeLog();
        reload.forgetKey();
        assertEquals(List.of("crypto 2 null"), takeLog());
        assertFalse(live.isCryptoChanging());
        assertSame(before, live.get());
    }

    /** The other members already use the key, so a node that discarded it would be isolated. */
    @Test
    void keepsKeyThatRingHasActivated() throws ConfigurationException {
        PendingReload reload = changes.readAgain();
        CompletableFuture<ReloadPlan> result = reload.apply();
        live.activateCrypto();
        live.cleanUpCrypto();
        draft.error = new ConfigurationException(8, List.of(new ConfigurationProblem("f", 0, "no such name", "")));
        draft.lookUp.complete(null);
        assertTrue(result.isCompletedExceptionally());
        reload.forgetKey();
        assertEquals(
                List.of(
                        "read",
                        "look up",
                        "crypto 2 " + NEW_KEY,
                        "use crypto 2",
                        "crypto 1 null",
                        "clear traffic false"),
                takeLog());
        assertEquals(NEW_KEY, live.get().knet().crypto());
    }

    /** A new node may reuse the address of a node that has left. */
    @Test
    void rejectsNewIdForRunningMember() throws ConfigurationException {
        NodeConfiguration third = Configurations.node(3, 2);
        after = Configurations.changed(
                before,
                before.totem(),
                before.knet(),
                before.logging(),
                Configurations.node(1, 2),
                Configurations.node(2, 2),
                new NodeConfiguration(6, third.name(), third.addresses(), Collections.emptySortedMap()));
        draft.lookUp.complete(null);
        ConfigurationException error = assertThrows(ConfigurationException.class, changes::reload);
        assertEquals(
                "node3 (id 3) is running, and its nodeid cannot be changed to 6 at run-time",
                error.problems().get(0).text());
        assertSame(before, live.get());
        members = Set.of(1, 2);
        changes.reload();
        assertSame(after, live.get());
    }

    @Test
    void appliesNothingAfterNodeHasStopped() {
        CompletableFuture<ReloadPlan> result = changes.change("totem.token", null);
        stopped = true;
        draft.lookUp.complete(null);
        CompletionException failure = assertThrows(CompletionException.class, result::join);
        assertInstanceOf(CorosyncException.class, failure.getCause());
        assertNull(draft.error);
        assertSame(before, live.get());
    }
}
