package carousel.blocks.internal.raft;

import carousel.blocks.internal.raft.log.Addresses;
import carousel.blocks.internal.replication.Machine;
import carousel.blocks.internal.replication.ReplicaMember;
import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A state machine that records every event in order, and checks what {@link Machine} promises. */
final class Journal implements Machine {
    /** A command, or a change of the members if the command is 0. */
    record Event(long revision, long command) {}

    private static final int EVENTS_PER_CHUNK = 8;

    final List<Event> events = new ArrayList<>();

    /** Thrown by the next command, or null. */
    @Nullable
    Error applyFailure;

    /** Whether each third command counts as a hand-over. */
    boolean hasHandOvers;

    boolean failsToSave;
    boolean hasBeenAvailable;
    int restoreCount;

    /** Receives each member that a committed entry removes. */
    Consumer<ReplicaMember> onDeparture = member -> {};

    /** Receives the sender and the number of each command. */
    BiConsumer<ReplicaMember, Long> onCommand = (sender, command) -> {};

    /** Returns {@link Replica#availability}. */
    Supplier<BooleanSupplier> availability = () -> () -> false;

    private BooleanSupplier period = () -> false;

    private final Consumer<String> violations;
    private List<ReplicaMember> members = List.of();
    private @Nullable ReplicaMember self;

    Journal(Consumer<String> violations) {
        this.violations = violations;
    }

    List<Long> commands() {
        return events.stream()
                .map(Event::command)
                .filter(command -> command != 0)
                .toList();
    }

    /** Returns the session that this member was last told is available, or null. */
    @Nullable
    ReplicaMember self() {
        return self;
    }

    /** Returns the test that a lock handle of the current period would use. */
    BooleanSupplier period() {
        return period;
    }

    private void require(boolean condition, String rule) {
        if (!condition) {
            violations.accept(rule);
        }
    }

    private void add(long revision, long command) {
        require(events.isEmpty() || revision > events.get(events.size() - 1).revision(), "revisions increase");
        events.add(new Event(revision, command));
    }

    @Override
    public byte[] apply(ReplicaMember sender, long revision, ByteBuffer command) {
        if (applyFailure != null) {
            throw applyFailure;
        }
        require(members.contains(sender), "only members send commands");
        onCommand.accept(sender, command.getLong(0));
        add(revision, command.getLong());
        return new Encoder(4).putInt(events.size()).toArray();
    }

    @Override
    public boolean isHandOver(byte[] command) {
        return hasHandOvers
                && command.length >= Long.BYTES
                && ByteBuffer.wrap(command).getLong() % 3 == 0;
    }

    @Override
    public void membersChanged(List<ReplicaMember> now, long revision) {
        for (ReplicaMember member : now) {
            require(
                    members.contains(member) || member.incarnation() == revision,
                    "a departed incarnation never returns");
        }
        members.stream().filter(member -> !now.contains(member)).forEach(onDeparture);
        setMembers(now);
        add(revision, 0);
    }

    private void setMembers(List<ReplicaMember> now) {
        require(self == null || now.contains(self), "a member is unavailable before it departs");
        members = now;
    }

    @Override
    public void available(ReplicaMember member) {
        require(self == null && members.contains(member), "only an admitted member becomes available");
        self = member;
        hasBeenAvailable = true;
        period = availability.get();
    }

    @Override
    public void unavailable() {
        require(self != null, "availability alternates");
        require(!period.getAsBoolean(), "a period has ended before that is reported");
        self = null;
    }

    @Override
    public Snapshot snapshot() {
        if (failsToSave) {
            throw new OutOfMemoryError("simulated");
        }
        Deque<byte[]> chunks = new ArrayDeque<>();
        for (int first = 0; first == 0 || first < events.size(); first += EVENTS_PER_CHUNK) {
            chunks.add(new Encoder(256)
                    .putList(
                            members,
                            (member, out) ->
                                    Addresses.write(out, member.address()).putLong(member.incarnation()))
                    .putList(
                            events.subList(first, Math.min(events.size(), first + EVENTS_PER_CHUNK)),
                            (event, out) -> out.putLong(event.revision()).putLong(event.command()))
                    .toArray());
        }
        return chunks::poll;
    }

    @Override
    public Restore restore() {
        return new Restore() {
            private final List<Event> restored = new ArrayList<>();
            private List<ReplicaMember> restoredMembers = List.of();

            @Override
            public void addChunk(byte[] chunk) {
                Decoder in = new Decoder(chunk);
                restoredMembers = in.getList(from -> new ReplicaMember(Addresses.read(from), from.getLong()));
                restored.addAll(in.getList(from -> new Event(from.getLong(), from.getLong())));
            }

            @Override
            public void finish() {
                restoreCount++;
                setMembers(restoredMembers);
                events.clear();
                events.addAll(restored);
            }
        };
    }
}
