package carousel.sample.savings.internal;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The state of the account on one node. The same operations in the same order produce the same ledger on every node.
 *
 * <p>The ledger keeps running totals (a share) for each run of a member (an origin). An origin is in only one partition
 * at a time, and its operations are applied there without gaps. The later of two shares of an origin therefore includes
 * the earlier one, and a merge keeps the later share. Every deposit and every accepted withdrawal counts exactly once.
 * If two partitions have both paid out the same money, the merged balance can be negative.
 */
final class Ledger {
    private static final int CHECKPOINT_EVERY = 10;
    private static final int CHECKPOINTS = 40;
    private static final long DIGEST_START = 0xcbf29ce484222325L;
    private static final long DIGEST_PRIME = 0x100000001b3L;

    /** The result of applying an operation. */
    enum Outcome {
        APPLIED,
        /** The withdrawal exceeds the balance. It leaves the balance unchanged but counts as processed. */
        REJECTED,
        /** The operation is not its sender's next one: it is a duplicate, or an earlier one is missing. */
        OUT_OF_SEQUENCE
    }

    /** The ledger in the form that members exchange. */
    record Snapshot(long digest, SortedMap<Long, Share> shares) {}

    private record Checkpoint(long operations, long balance, long digest) {}

    private final SortedMap<Long, Share> shares = new TreeMap<>();
    private final Deque<Checkpoint> checkpoints = new ArrayDeque<>();
    private long operations;
    private long balance;
    private long digest = DIGEST_START;

    Outcome apply(Operation operation) {
        Share share = shares.getOrDefault(operation.origin(), Share.NONE);
        if (operation.sequence() != share.sequence() + 1) {
            return Outcome.OUT_OF_SEQUENCE;
        }
        long pennies = operation.pennies();
        boolean rejected = pennies < 0 && balance < -pennies;
        shares.put(
                operation.origin(),
                new Share(
                        operation.sequence(),
                        share.deposited() + (pennies > 0 ? pennies : 0),
                        share.withdrawn() + (pennies < 0 && !rejected ? -pennies : 0)));
        operations++;
        balance += rejected ? 0 : pennies;
        mix(operation.origin());
        mix(operation.sequence());
        mix(balance);
        if (operations % CHECKPOINT_EVERY == 0) {
            checkpoint();
        }
        return rejected ? Outcome.REJECTED : Outcome.APPLIED;
    }

    /** Replaces this ledger with the merge of all members' snapshots, including its own. The order does not matter. */
    void merge(Collection<Snapshot> snapshots) {
        shares.clear();
        snapshots.forEach(snapshot -> snapshot.shares()
                .forEach((origin, share) -> shares.merge(origin, share, (a, b) -> a.compareTo(b) > 0 ? a : b)));
        operations = shares.values().stream().mapToLong(Share::sequence).sum();
        balance = shares.values().stream().mapToLong(Share::balance).sum();
        digest = DIGEST_START;
        snapshots.stream().mapToLong(Snapshot::digest).distinct().sorted().forEach(this::mix);
        shares.forEach((origin, share) -> {
            mix(origin);
            mix(share.sequence());
        });
        checkpoints.clear(); // Earlier checkpoints may differ between the partitions.
        checkpoint();
    }

    Snapshot snapshot() {
        return new Snapshot(digest, new TreeMap<>(shares));
    }

    /** Returns the number of processed operations, including rejected withdrawals. */
    long operations() {
        return operations;
    }

    /** Returns the balance in pennies. */
    long balance() {
        return balance;
    }

    /** Returns the sequence number of the last operation from an origin (one run of a member). */
    long sequenceOf(long origin) {
        return shares.getOrDefault(origin, Share.NONE).sequence();
    }

    /** Returns the latest checkpoints for comparing ledgers, as comma-separated {@code operations:balance:digest}. */
    String checkpoints() {
        return checkpoints.stream()
                .map(point -> point.operations + ":" + point.balance + ":" + Long.toHexString(point.digest))
                .collect(Collectors.joining(","));
    }

    /** Returns a copy of the totals for each run of a member, for tests and diagnostics. */
    Map<Long, Share> shares() {
        return Map.copyOf(shares);
    }

    private void checkpoint() {
        checkpoints.addLast(new Checkpoint(operations, balance, digest));
        if (checkpoints.size() > CHECKPOINTS) {
            checkpoints.removeFirst();
        }
    }

    /** Adds a value to the digest, which depends on the order of its inputs. */
    private void mix(long value) {
        for (int shift = 0; shift < Long.SIZE; shift += Byte.SIZE) {
            digest = (digest ^ ((value >>> shift) & 0xff)) * DIGEST_PRIME;
        }
    }
}
