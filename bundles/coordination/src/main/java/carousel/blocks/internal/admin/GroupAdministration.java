package carousel.blocks.internal.admin;

import static carousel.blocks.internal.objects.ObjectNames.ELECTION_PREFIX;
import static carousel.blocks.internal.objects.ObjectNames.LOCK_PREFIX;

import carousel.api.CorosyncStatus;
import carousel.api.cpg.GroupMember;
import carousel.blocks.CoordinatorStatus;
import carousel.blocks.NotAppliedException;
import carousel.blocks.OutcomeUnknownException;
import carousel.blocks.admin.Administration;
import carousel.blocks.internal.host.NodeList;
import carousel.blocks.internal.objects.LockQueue;
import carousel.blocks.internal.objects.ObjectCommands;
import carousel.blocks.internal.objects.SharedState;
import carousel.blocks.internal.replication.Replica;
import carousel.blocks.internal.replication.ReplicaStatus;
import carousel.common.log.Futures;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements {@link Administration} on one member's replica. Operations of several steps also have a form that does not
 * block, with which a simulation can interleave them with faults. Their futures complete on the library's threads.
 */
public final class GroupAdministration implements Administration {
    private static final Logger LOG = LoggerFactory.getLogger(GroupAdministration.class);

    private final AdministeredMember member;
    private final Replica replica;

    public GroupAdministration(AdministeredMember member) {
        this.member = member;
        replica = member.replica();
    }

    @Override
    public String group() {
        return member.group();
    }

    @Override
    public int nodeId() {
        return replica.address().nodeId();
    }

    @Override
    public CoordinatorStatus status() {
        return member.status().get();
    }

    // ---- Members

    @Override
    public List<Member> members() {
        ReplicaStatus status = replica.status();
        NodeList nodes = member.nodeList().get();
        Map<Integer, List<String>> addresses =
                nodes == null ? status.addresses().byNode() : nodes.addresses();
        Set<Integer> reachable =
                status.members().stream().map(GroupMember::nodeId).collect(Collectors.toSet());
        Set<Integer> ids = new TreeSet<>(Integer::compareUnsigned);
        ids.addAll(status.voters());
        ids.addAll(reachable);
        ids.addAll(addresses.keySet());
        return ids.stream()
                .map(id -> new Member(
                        id,
                        List.copyOf(addresses.getOrDefault(id, List.of())),
                        status.voters().contains(id),
                        reachable.contains(id),
                        status.leader() == id))
                .toList();
    }

    @Override
    public void addMember(int nodeId, List<String> addresses) {
        checkNodeId(nodeId);
        NodeList nodes = member.nodeList().get();
        if (nodes != null) {
            nodes.addMember(nodeId, List.copyOf(addresses));
        } else if (addresses.isEmpty()) {
            await(replica.addVoter(nodeId));
        } else {
            throw new IllegalArgumentException(
                    "Addresses were given, but this ring's nodes come from its configuration "
                            + "file. Add the node there, and then repeat the call without addresses.");
        }
    }

    @Override
    public void removeMember(int nodeId) {
        checkNodeId(nodeId);
        NodeList nodes = member.nodeList().get();
        if (nodes != null) {
            nodes.removeMember(nodeId);
        } else {
            await(replica.removeVoter(nodeId));
        }
    }

    private static void checkNodeId(int nodeId) {
        if (nodeId == 0) {
            throw new IllegalArgumentException("The node id is 0, expected the id of a node in the ring.");
        }
    }

    @Override
    public void continueAfterLoss() {
        await(replica.continueAfterLoss());
    }

    @Override
    public void startEmpty() {
        await(replica.startEmpty());
    }

    @Override
    public void forceRecovery() {
        await(replica.forceRecovery());
    }

    // ---- Locks

    @Override
    public List<HeldLock> locks() {
        // In any other state, the barrier would fail or wait, and an operator needs the list most during an outage.
        if (replica.status().state() == ReplicaStatus.State.AVAILABLE) {
            try {
                await(barrier());
            } catch (NotAppliedException e) {
                LOG.debug("Group {}: listing the last known locks: {}", group(), e.getMessage());
            }
        }
        return localLocks();
    }

    /** Returns the held locks in this member's copy, in the order of their names. Does not block. */
    public List<HeldLock> localLocks() {
        List<HeldLock> held = new ArrayList<>();
        for (Map.Entry<String, LockQueue> lock : member.state().get().locks().entries()) {
            LockQueue queue = lock.getValue();
            held.add(new HeldLock(
                    lock.getKey().substring(LOCK_PREFIX.length()),
                    lock.getKey().startsWith(ELECTION_PREFIX),
                    Objects.requireNonNull(queue.holder()).member().address().nodeId(),
                    queue.token(),
                    queue.tickets().size() - 1));
        }
        held.sort(Comparator.comparing(HeldLock::name).thenComparing(HeldLock::election));
        return List.copyOf(held);
    }

    @Override
    public boolean forceRelease(String name, long fencingToken) {
        return await(forceReleaseAsync(name, fencingToken));
    }

    /** Runs {@link #forceRelease} without blocking. */
    public CompletableFuture<Boolean> forceReleaseAsync(String name, long fencingToken) {
        List<String> names = List.of(LOCK_PREFIX + Objects.requireNonNull(name, "name"), ELECTION_PREFIX + name);
        return translated(barrier().thenCompose(state -> {
            // A mistyped name or token needs no log entry. The state machine compares the token again.
            if (names.stream().noneMatch(lock -> state.lock(lock).isHeldWith(fencingToken))) {
                return CompletableFuture.completedFuture(false);
            }
            return replica.submit(ObjectCommands.forceRelease(names, fencingToken))
                    .thenApply(response -> logRelease(name, fencingToken, ObjectCommands.isAccepted(response)));
        }));
    }

    private boolean logRelease(String name, long fencingToken, boolean isReleased) {
        if (isReleased) {
            LOG.warn(
                    "Group {}: forced the release of \"{}\" with the fencing token {}",
                    group(),
                    printable(name),
                    fencingToken);
        }
        return isReleased;
    }

    /** Keeps a name from an application or a file from forging log lines or controlling a terminal. */
    static String printable(String name) {
        return name.replaceAll("\\p{Cc}", "?");
    }

    // ---- Backup and restore

    @Override
    public Backup backup(Path file) throws IOException {
        return awaitFile(backupAsync(file));
    }

    /** Runs {@link #backup} without blocking. */
    public CompletableFuture<Backup> backupAsync(Path file) {
        Objects.requireNonNull(file, "file");
        return barrier().thenApplyAsync(state -> write(file, state), member.callbacks()::runOwn);
    }

    private Backup write(Path file, SharedState state) {
        // The revision is read after the state, so it is at least every token that the state's entries can contain.
        long revision = replica.status().revision();
        try {
            Backup backup =
                    BackupWriter.write(file, group(), member.environment().wallClockMillis(), revision, state);
            LOG.info("Group {}: wrote a backup of {} entries to {}", group(), backup.entries(), file);
            return backup;
        } catch (IOException e) {
            throw new CompletionException(e);
        }
    }

    @Override
    public Backup restore(Path file) throws IOException {
        return awaitFile(restoreAsync(file));
    }

    /** Runs {@link #restore} without blocking. Cancelling the future aborts the restore, unless it is too late. */
    public CompletableFuture<Backup> restoreAsync(Path file) {
        return RestoreJob.start(member, Objects.requireNonNull(file, "file"));
    }

    // ---- Waiting

    /** Returns a state that has all completed writes. A barrier has no effect, so it only fails as not applied. */
    private CompletableFuture<SharedState> barrier() {
        // The barrier can complete on the event loop, and the callers go through the whole state.
        return member.callbacks().toOwn(replica.readBarrier()).handle((done, failure) -> {
            if (failure == null) {
                return member.state().get();
            }
            RuntimeException translated = member.failures().apply(failure);
            throw translated instanceof OutcomeUnknownException
                    ? new NotAppliedException(CorosyncStatus.TRY_AGAIN, String.valueOf(translated.getMessage()))
                    : translated;
        });
    }

    private <T> CompletableFuture<T> translated(CompletableFuture<T> operation) {
        return operation.exceptionally(failure -> {
            throw member.failures().apply(failure);
        });
    }

    private Backup awaitFile(CompletableFuture<Backup> operation) throws IOException {
        try {
            return await(operation);
        } catch (UncheckedIOException e) {
            throw Objects.requireNonNull(e.getCause());
        } finally {
            operation.cancel(false); // After an interrupt, no further step begins.
        }
    }

    private <T extends @Nullable Object> T await(CompletableFuture<T> operation) {
        try {
            return operation.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            OutcomeUnknownException failure = new OutcomeUnknownException(
                    CorosyncStatus.LIBRARY, "The thread was interrupted. The operation may still complete.");
            failure.initCause(e);
            throw failure;
        } catch (ExecutionException e) {
            throw Futures.cause(e) instanceof IOException file
                    ? new UncheckedIOException(file)
                    : member.failures().apply(e);
        }
    }
}
