package carousel.blocks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.blocks.SimulatedThreads.SimulatedProcess;
import carousel.blocks.admin.Administration.HeldLock;
import carousel.blocks.internal.admin.GroupAdministration;
import carousel.blocks.internal.callbacks.Callbacks;
import carousel.common.log.Futures;
import carousel.itest.doubles.Seeds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Lets three members move amounts between accounts, during partitions, crashes, forced releases and restores. Only
 * {@link Transaction#ifHeld} protects the accounts: a member never checks its handle, and continues until a transaction
 * fails. {@code ./carousel explore locks} runs more seeds. The invariants are:
 *
 * <ul>
 *   <li>Every member's copy has the same sum at all times.
 *   <li>No other write lands between a grant and a successful transaction under that grant.
 *   <li>A grant's token exceeds every token that was granted before its request.
 *   <li>In the end, all copies are equal and no staged entries remain.
 * </ul>
 */
class TransferSimulationTest {
    private static final int ACCOUNTS = 5;
    private static final long SUM = 1000;
    private static final int ROUNDS = 500;

    /** The key to which each transfer writes a new number. */
    private static final String LAST = "last";

    @TempDir
    Path directory;

    /** Counts what the runs have exercised. */
    private final Map<String, Integer> events = new TreeMap<>();

    @Test
    void fencedTransfersKeepTheSumDuringFaultsAndRestores() {
        for (int seed : Seeds.range(1, 4)) {
            try {
                new Run(seed).run();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("Seed " + seed + " failed.", e);
            }
        }
        for (String event : List.of("transfer", "fenced", "restore", "failed restore", "forced release", "crash")) {
            assertTrue(!Seeds.areComplete() || events.containsKey(event), event + " is missing from " + events);
        }
    }

    private void count(String event) {
        events.merge(event, 1, Integer::sum);
    }

    private final class Run {
        private final int seed;
        private final Random random;
        private final TimedGroup group;
        private final List<Teller> tellers = new ArrayList<>();
        private final List<Path> backups = new ArrayList<>();
        private long highestToken;
        private long lastNumber;
        private boolean isWorking;

        Run(int seed) {
            this.seed = seed;
            random = new Random(seed);
            group = new TimedGroup(seed, 3);
        }

        void run() {
            for (int node = 1; node <= 3; node++) {
                tellers.add(new Teller(node, new SimulatedDisk()));
            }
            group.advance(3000);
            fill(tellers.get(0));
            isWorking = true;
            for (int round = 0; round < ROUNDS; round++) {
                disturb(tellers.get(random.nextInt(3)));
                work(random.nextInt(4) == 0 ? 300 : 10);
            }
            group.heal();
            int transfers = events.getOrDefault("transfer", 0);
            for (int round = 0; events.getOrDefault("transfer", 0) == transfers; round++) {
                assertTrue(round < 1000, "transfers continue after the faults");
                work(100);
            }
            isWorking = false;
            group.advance(5000);
            for (Teller teller : tellers) {
                assertEquals(tellers.get(0).accounts.getLocalByPrefix(""), teller.accounts.getLocalByPrefix(""));
                assertNull(teller.accounts.objects().localState().staging());
                assertNull(teller.disk.violation());
            }
        }

        private void fill(Teller teller) {
            Transaction start = teller.coordinator.transaction().put(teller.accounts, LAST, 0L);
            for (int i = 0; i < ACCOUNTS; i++) {
                start.put(teller.accounts, "account" + i, SUM / ACCOUNTS);
            }
            for (String key : List.of("a", "b")) { // A restore needs several commands.
                start.put(teller.coordinator.map("padding", Codec.BYTES), key, new byte[100_000]);
            }
            CompletableFuture<Boolean> filled = start.commitAsync();
            group.advance(1000);
            assertTrue(filled.getNow(false));
        }

        /** Runs some steps, so that the next fault meets operations in flight. Time passes only while all are idle. */
        private void work(long maxMillis) {
            long endMillis = group.clockMillis() + maxMillis;
            for (int steps = random.nextInt(120); steps > 0; steps--) {
                if (!group.step() && !group.threads().runNextTimer(endMillis)) {
                    break;
                }
                tellers.forEach(Teller::checkSum);
            }
            tellers.forEach(Teller::poll);
        }

        private void disturb(Teller teller) {
            switch (random.nextInt(100)) {
                case 0 -> group.partition(Set.of(teller.node));
                case 1 -> group.change(List.of(Set.of(1), Set.of(2), Set.of(3)));
                case 2, 3, 4, 5 -> group.heal();
                case 6 -> {
                    teller.process.kill();
                    group.crash(teller.node);
                    teller.disk.crash(random);
                    group.restart(teller.node);
                    tellers.set(teller.node - 1, new Teller(teller.node, teller.disk));
                    count("crash");
                }
                case 7 -> {
                    Path file = directory.resolve(seed + "-" + ++lastNumber);
                    teller.when(teller.administration.backupAsync(file), backup -> backups.add(file), () -> {});
                }
                case 8, 9 -> {
                    if (!backups.isEmpty()) {
                        teller.when(
                                teller.administration.restoreAsync(backups.get(random.nextInt(backups.size()))),
                                backup -> count("restore"),
                                () -> count("failed restore"));
                    }
                }
                case 10, 11 -> {
                    for (HeldLock lock : teller.administration.localLocks()) {
                        teller.when(
                                teller.administration.forceReleaseAsync(lock.name(), lock.fencingToken()),
                                isReleased -> count(isReleased ? "forced release" : "late forced release"),
                                () -> {});
                    }
                }
                default -> {}
            }
        }

        /** One process. Its next actions run from {@link #poll}, so a failed assertion reaches the test. */
        private final class Teller {
            final int node;
            final SimulatedDisk disk;
            final SimulatedProcess process = group.threads().newProcess(256 << 20);
            final Coordinator coordinator;
            final GroupAdministration administration;
            final DistributedMap<Long> accounts;
            private final List<Runnable> due = new ArrayList<>();
            private boolean hasState;

            Teller(int node, SimulatedDisk disk) {
                this.node = node;
                this.disk = disk;
                Callbacks callbacks = new Callbacks(process.newSerialExecutor("callbacks"), null, (delay, task) -> {
                    AtomicBoolean isCancelled = new AtomicBoolean();
                    process.schedule(delay.toMillis(), () -> {
                        if (!isCancelled.get()) {
                            task.run();
                        }
                    });
                    return () -> isCancelled.set(true);
                });
                coordinator =
                        Coordinator.builder(group.cpg(node)).voters(1, 2, 3).open(disk.newStore(), process, callbacks);
                administration = (GroupAdministration) coordinator.administration();
                accounts = coordinator.map("accounts", Codec.LONG);
                due.add(this::acquire);
            }

            void poll() {
                if (isWorking && !due.isEmpty() && random.nextInt(4) > 0) { // Otherwise the process is slow.
                    List<Runnable> actions = List.copyOf(due);
                    due.clear();
                    actions.forEach(Runnable::run);
                }
            }

            void checkSum() {
                hasState |= coordinator.isAvailable();
                if (hasState) {
                    assertEquals(SUM, sum(accounts.getLocalByPrefix("account")));
                }
            }

            private long sum(Map<String, Long> balances) {
                return balances.values().stream().mapToLong(Long::longValue).sum();
            }

            <T> void when(CompletableFuture<T> future, Consumer<T> onSuccess, Runnable onFailure) {
                BiConsumer<T, @Nullable Throwable> handler = (value, failure) -> due.add(() -> {
                    if (failure == null) {
                        onSuccess.accept(value);
                    } else if (Futures.cause(failure) instanceof NotAppliedException
                            || Futures.cause(failure) instanceof OutcomeUnknownException) {
                        onFailure.run();
                    } else {
                        throw new AssertionError("An operation failed in an undocumented way.", failure);
                    }
                });
                Futures.ignore(future.whenComplete(handler));
            }

            private void acquire() {
                long earlierToken = highestToken;
                // The number is read as soon as the grant is known, to leave no time for an unnoticed late write.
                when(
                        coordinator
                                .lock("accounts")
                                .acquireAsync()
                                .thenApply(handle -> Map.entry(
                                        handle, accounts.getLocal(LAST).orElseThrow())),
                        grant -> {
                            assertTrue(grant.getKey().fencingToken() > earlierToken, "tokens rise");
                            highestToken = Math.max(highestToken, grant.getKey().fencingToken());
                            read(grant.getKey(), grant.getValue());
                        },
                        this::acquire);
            }

            private void read(LockHandle handle, long last) {
                when(
                        accounts.getByPrefixAsync("account"),
                        balances -> transfer(handle, last, balances),
                        () -> read(handle, last));
            }

            private void transfer(LockHandle handle, long last, SortedMap<String, Long> balances) {
                assertEquals(SUM, sum(balances));
                int index = random.nextInt(ACCOUNTS);
                String from = "account" + index;
                String to = "account" + (index + 1 + random.nextInt(ACCOUNTS - 1)) % ACCOUNTS;
                long amount = 1L + random.nextInt(50);
                long number = ++lastNumber;
                boolean isSuperseded = handle.fencingToken() < highestToken;
                CompletableFuture<Boolean> isUndisturbed =
                        coordinator.transaction().ifEquals(accounts, LAST, last).commitAsync();
                CompletableFuture<Boolean> isMoved = coordinator
                        .transaction()
                        .ifHeld(handle)
                        .put(accounts, from, balances.getOrDefault(from, 0L) - amount)
                        .put(accounts, to, balances.getOrDefault(to, 0L) + amount)
                        .put(accounts, LAST, number)
                        .commitAsync();
                when(
                        isUndisturbed.exceptionally(failure -> true).thenCombine(isMoved, List::of),
                        outcomes -> {
                            boolean hasMoved = outcomes.get(1);
                            count(hasMoved ? "transfer" : "fenced");
                            assertFalse(hasMoved && isSuperseded, "a former holder has written");
                            assertFalse(hasMoved && !outcomes.get(0), "another write has landed during this grant");
                            if (hasMoved && random.nextInt(4) > 0) {
                                read(handle, number);
                            } else {
                                release(handle);
                            }
                        },
                        () -> release(handle));
            }

            private void release(LockHandle handle) {
                when(handle.releaseAsync(), done -> acquire(), this::acquire);
            }
        }
    }
}
