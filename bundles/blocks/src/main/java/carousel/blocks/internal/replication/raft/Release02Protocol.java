package carousel.blocks.internal.replication.raft;

import carousel.api.cpg.GroupMember;
import carousel.blocks.internal.replication.ReplicaMember;
import carousel.blocks.internal.replication.ReplicaStatus.State;
import carousel.blocks.internal.replication.ReplicationException.Kind;
import carousel.blocks.internal.replication.WholeState;
import carousel.blocks.internal.replication.log.LogPosition;
import carousel.blocks.internal.replication.message.Release02Message;
import carousel.blocks.internal.replication.message.Release02Message.Author;
import carousel.text.log.Futures;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Takes part in a group that still has members of release 0.2.0, with that release's protocol and its guarantees. This
 * allows a rolling upgrade. When the last such member has left, the state stays in the state machine, and its version
 * in {@link Consensus#inherited} decides which member founds the lineage (Z-16).
 *
 * <p>That protocol applies commands in the ring's order once a majority of the nodes has confirmed them. After each
 * change of the group, all members report the versions of their states, and the newest state replaces the others. A
 * version consists of a ring sequence number and a stamp, which take the places of the term and the index.
 */
final class Release02Protocol {
    private static final int MAX_IN_FLIGHT = 64;

    // A stamp has the ring's sequence number, which grows in steps of four, above 41 bits that count the changes.
    private static final int RING_STEP_BITS = 2;
    private static final int STAMP_BITS = 41;
    private static final long CLOCK_ORIGIN_MILLIS = 1_735_689_600_000L;

    private record Delivered(Author author, long number, ByteBuffer bytes) {}

    /** A round in which all members report their versions. */
    private record Exchange(GroupMember initiator, long number, Map<GroupMember, Release02Message.Have> reports) {
        boolean matches(GroupMember otherInitiator, long otherNumber) {
            return initiator.equals(otherInitiator) && number == otherNumber;
        }

        LogPosition newest() {
            return reports.values().stream()
                    .map(Release02Message.Have::position)
                    .max(Comparator.naturalOrder())
                    .orElse(LogPosition.NONE);
        }
    }

    private final Consensus consensus;
    private final CommandSender commands;
    private final WholeState wholeState;
    private final Deque<Delivered> unconfirmed = new ArrayDeque<>();

    /** The highest stamp that each node has confirmed. */
    private final Map<Integer, Long> receipts = new HashMap<>();

    private final TreeMap<Long, CommandSender.Pending> sent = new TreeMap<>();

    /** The results of commands that were applied during a change of the group, and may yet be undone. */
    private final Map<Long, PendingOperation<byte[]>> tentative = new HashMap<>();

    /** The number of each author's last applied command. It is part of the replicated state. */
    private Map<Author, Long> applied = new HashMap<>();

    private @Nullable Exchange exchange;
    private long lastExchange;

    /** Whether the last complete exchange included a member of release 0.2.0. */
    private boolean isMixed;

    private boolean isAgreed;
    private boolean isAvailable;
    private long ownReceipt;
    private boolean isReceiptInFlight;
    private long authorNumber;
    private long lastNumber;
    private long lastCompleted;

    Release02Protocol(Consensus consensus, CommandSender commands, WholeState wholeState) {
        this.consensus = consensus;
        this.commands = commands;
        this.wholeState = wholeState;
        authorNumber = consensus.process;
    }

    /** Returns the member's state, or null if the group has no member of release 0.2.0. */
    @Nullable
    ReplicaDiagnosis diagnosis() {
        if (!isMixed) {
            return null;
        }
        if (isAvailable) {
            return new ReplicaDiagnosis(
                    State.AVAILABLE, "The member is available, with the protocol of release 0.2.0.");
        }
        return hasMajority()
                ? ReplicaDiagnosis.CATCHING_UP
                : new ReplicaDiagnosis(
                        State.NO_MAJORITY,
                        "The group has no majority: it has members on " + nodes() + " nodes and needs " + majority()
                                + ".");
    }

    private long nodes() {
        return consensus.peers.countNodes(consensus.settings.voters());
    }

    private int majority() {
        return consensus.settings.voters().majority();
    }

    private boolean hasMajority() {
        return nodes() >= majority();
    }

    private void send(Release02Message message) {
        consensus.outbox.sendUncounted(message.encode());
    }

    void groupChanged() {
        List<GroupMember> members = consensus.peers.addresses();
        closeLog();
        exchange = null;
        if (!hasMajority()) {
            setAvailable(false);
        }
        if (members.isEmpty()) {
            isReceiptInFlight = false;
        } else if (members.get(0).equals(consensus.address)) {
            send(new Release02Message.Begin(++lastExchange));
        }
    }

    /**
     * Applies the commands that other members may have applied already, and discards the rest, which their senders
     * resend. The last messages of a failed ring can have a gap, but only after this member's last receipt.
     */
    private void closeLog() {
        isAgreed = false;
        applyUpTo(ownReceipt);
        unconfirmed.clear();
        receipts.clear();
        ownReceipt = 0;
    }

    void delivered(GroupMember sender, ByteBuffer bytes) {
        Release02Message message = Release02Message.decode(bytes);
        Exchange running = exchange;
        if (message instanceof Release02Message.Command command && isAgreed) {
            unconfirmed.add(new Delivered(new Author(sender, command.author()), command.number(), command.bytes()));
            sendReceipt();
        } else if (message instanceof Release02Message.Received received) {
            received(sender, received.stamp());
        } else if (message instanceof Release02Message.Begin begin) {
            closeLog();
            exchange = new Exchange(sender, begin.number(), new TreeMap<>());
            send(new Release02Message.Have(
                    sender, begin.number(), consensus.inherited, consensus.environment.wallClockMillis(), true));
        } else if (message instanceof Release02Message.Have report
                && running != null
                && running.matches(report.initiator(), report.number())) {
            running.reports().put(sender, report);
            if (running.reports().keySet().containsAll(consensus.peers.addresses())) {
                compare(running);
            }
        } else if (message instanceof Release02Message.Transfer state
                && running != null
                && running.matches(state.initiator(), state.number())) {
            if (!consensus.inherited.equals(state.position())) {
                consensus.applier.run(() -> wholeState.load(state.bytes()));
                consensus.inherited = state.position();
                applied = state.applied();
                tentative.clear();
            }
            agree(running);
        }
    }

    private void compare(Exchange complete) {
        isMixed = !complete.reports().values().stream().allMatch(Release02Message.Have::isUpgraded);
        consensus.requestReview();
        if (!isMixed) {
            stop();
            return;
        }
        LogPosition newest = complete.newest();
        List<GroupMember> upToDate = consensus.peers.addresses().stream()
                .filter(member -> Objects.requireNonNull(complete.reports().get(member))
                        .position()
                        .equals(newest))
                .toList();
        if (upToDate.size() == consensus.peers.addresses().size()) {
            agree(complete);
        } else if (upToDate.indexOf(consensus.address) == 0) {
            Map<Author, Long> appliedNow = new HashMap<>(applied);
            consensus.applier.run(() -> {
                byte[] saved = wholeState.save();
                consensus.host.post(() -> send(new Release02Message.Transfer(
                        complete.initiator(), complete.number(), newest, appliedNow, saved)));
            });
        }
    }

    private void agree(Exchange agreed) {
        exchange = null;
        if (!hasMajority()) {
            return;
        }
        long ringBase = consensus.ringSequence >>> RING_STEP_BITS << STAMP_BITS;
        long stamp = Math.max(consensus.inherited.index(), ringBase);
        if (consensus.inherited.term() == 0) {
            long clockMillis = agreed.reports().values().stream()
                    .mapToLong(Release02Message.Have::clockMillis)
                    .max()
                    .orElse(0);
            stamp = ringBase + Math.max(0, clockMillis - CLOCK_ORIGIN_MILLIS);
        }
        consensus.inherited = new LogPosition(consensus.ringSequence, stamp + 1);
        isAgreed = true;
        setAvailable(true);
        consensus.applier.membersChanged(
                consensus.peers.addresses().stream()
                        .map(Release02Protocol::member)
                        .toList(),
                stamp + 1);
        long ownApplied = applied.getOrDefault(new Author(consensus.address, authorNumber), 0L);
        if (ownApplied < lastCompleted) { // The others would wait forever for commands that the state has lost.
            giveUpSent();
        } else {
            settle(ownApplied);
        }
        sent.forEach(this::send);
    }

    /** Completes the commands that the agreed state includes. */
    private void settle(long ownApplied) {
        lastCompleted = ownApplied;
        Map<Long, CommandSender.Pending> included = sent.headMap(ownApplied, true);
        included.forEach((number, pending) -> {
            PendingOperation<byte[]> operation = pending.operation();
            PendingOperation<byte[]> local = tentative.get(number);
            operation.outcome = Kind.RESULT_LOST;
            if (local == null) {
                operation.giveUp(State.JOINING, "The other members continued while this member was cut off.");
            } else {
                consensus.applier.run(() -> Futures.ignore(local.future.whenComplete((result, failure) -> {
                    if (failure == null) {
                        operation.complete(result);
                    } else {
                        operation.fail(failure);
                    }
                })));
            }
        });
        included.clear();
        tentative.clear();
    }

    private void giveUpSent() {
        sent.values()
                .forEach(pending ->
                        pending.operation().giveUp(State.JOINING, "The group has changed its protocol or state."));
        sent.clear();
        tentative.clear();
        authorNumber = consensus.environment.uniqueNumber();
        lastNumber = 0;
        lastCompleted = 0;
    }

    private static ReplicaMember member(GroupMember address) {
        return new ReplicaMember(address, 0);
    }

    private void setAvailable(boolean now) {
        if (now != isAvailable) {
            isAvailable = now;
            if (now) {
                consensus.applier.available(member(consensus.address));
            } else {
                consensus.applier.unavailable();
            }
            consensus.requestReview();
        }
    }

    /** Sends waiting commands. A command that has timed out stays in flight, because its number cannot be skipped. */
    void flush() {
        while (isAgreed && sent.size() < MAX_IN_FLIGHT) {
            CommandSender.Pending next = commands.takeWaiting();
            if (next == null) {
                return;
            }
            sent.put(++lastNumber, next);
            send(lastNumber, next);
        }
    }

    private void send(long number, CommandSender.Pending pending) {
        send(new Release02Message.Command(authorNumber, number, ByteBuffer.wrap(pending.bytes())));
    }

    private void received(GroupMember sender, long stamp) {
        boolean isOwn = sender.equals(consensus.address);
        if (isOwn) {
            isReceiptInFlight = false;
        }
        if (!isAgreed) {
            return; // The receipt is for commands that were discarded.
        }
        if (isOwn) {
            ownReceipt = stamp;
            if (stamp < consensus.inherited.index() + unconfirmed.size()) {
                sendReceipt();
            }
        }
        receipts.merge(sender.nodeId(), stamp, Math::max);
        receipts.values().stream()
                .sorted(Comparator.reverseOrder())
                .skip(majority() - 1L)
                .findFirst()
                .ifPresent(this::applyUpTo);
    }

    private void sendReceipt() {
        if (!isReceiptInFlight) {
            isReceiptInFlight = true;
            send(new Release02Message.Received(consensus.inherited.index() + unconfirmed.size()));
        }
    }

    private void applyUpTo(long stamp) {
        while (!unconfirmed.isEmpty() && consensus.inherited.index() < stamp) {
            consensus.inherited = new LogPosition(consensus.inherited.term(), consensus.inherited.index() + 1);
            Delivered command = unconfirmed.remove();
            // Skip duplicates, and commands that follow a missing one. Their sender resends those.
            if (command.number() == applied.getOrDefault(command.author(), 0L) + 1) {
                applied.put(command.author(), command.number());
                byte[] bytes = new byte[command.bytes().remaining()];
                command.bytes().get(bytes);
                consensus.applier.apply(
                        member(command.author().member()), consensus.inherited.index(), bytes, operationOf(command));
            }
        }
    }

    private @Nullable PendingOperation<byte[]> operationOf(Delivered command) {
        if (!command.author().equals(new Author(consensus.address, authorNumber))) {
            return null;
        }
        if (!isAgreed) {
            PendingOperation<byte[]> local = new PendingOperation<>(Runnable::run, Long.MAX_VALUE, () -> {});
            tentative.put(command.number(), local);
            return local;
        }
        lastCompleted = command.number();
        CommandSender.Pending pending = sent.remove(command.number());
        if (pending == null) {
            return null;
        }
        pending.operation().outcome = Kind.RESULT_LOST;
        return pending.operation();
    }

    /** Stops serving. The outcome of the commands in flight is unknown, because another member may found the group. */
    void stop() {
        exchange = null;
        isMixed = false;
        isAgreed = false;
        unconfirmed.clear();
        setAvailable(false);
        giveUpSent();
    }
}
