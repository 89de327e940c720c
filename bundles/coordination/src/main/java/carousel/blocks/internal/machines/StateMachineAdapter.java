package carousel.blocks.internal.machines;

import carousel.blocks.ReplicatedState;
import carousel.blocks.StateMachine;
import carousel.blocks.internal.replication.Machine;
import carousel.blocks.internal.replication.ReplicaMember;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Runs an application's {@link StateMachine} on the replication engine. */
public final class StateMachineAdapter implements Machine {
    private final StateMachine machine;

    /** The saved initial state, which the engine needs when the group discards its history. */
    private byte @Nullable [] initialState;

    private boolean isUsed;

    public StateMachineAdapter(StateMachine machine) {
        this.machine = machine;
    }

    /** Returns the state machine, after saving its initial state if this is the first change. */
    private StateMachine changing() {
        if (!isUsed) {
            try {
                initialState = machine.save();
            } catch (RuntimeException e) {
                // A group with a single member never needed this method, so it may not be implemented.
                LoggerFactory.getLogger(ReplicatedState.class).warn("The state machine cannot save its state", e);
            }
        }
        isUsed = true;
        return machine;
    }

    @Override
    public byte[] apply(ReplicaMember sender, long revision, ByteBuffer command) {
        return changing().apply(sender.address(), revision, command);
    }

    @Override
    public void membersChanged(List<ReplicaMember> members, long revision) {
        changing().membersChanged(members.stream().map(ReplicaMember::address).toList(), revision);
    }

    @Override
    public void available(ReplicaMember self) {
        machine.availabilityChanged(true);
    }

    @Override
    public void unavailable() {
        machine.availabilityChanged(false);
    }

    @Override
    public Snapshot snapshot() {
        ByteBuffer saved = ByteBuffer.wrap(machine.save());
        return new Snapshot() {
            /* Even an empty array needs a chunk, because a snapshot without chunks means the initial state. */
            private boolean isFirst = true;

            @Override
            public byte @Nullable [] nextChunk() {
                if (!isFirst && !saved.hasRemaining()) {
                    return null;
                }
                isFirst = false;
                byte[] chunk = new byte[Math.min(saved.remaining(), CHUNK_BYTES)];
                saved.get(chunk);
                return chunk;
            }
        };
    }

    @Override
    public Restore restore() {
        Deque<byte[]> chunks = new ArrayDeque<>();
        return new Restore() {
            @Override
            public void addChunk(byte[] chunk) {
                chunks.add(chunk);
            }

            @Override
            public void finish() {
                if (!chunks.isEmpty()) {
                    changing().load(drain(chunks));
                } else if (isUsed) {
                    changing().load(Objects.requireNonNull(initialState, "The initial state could not be saved."));
                }
            }
        };
    }

    private static byte[] drain(Deque<byte[]> chunks) {
        ByteBuffer whole = ByteBuffer.allocate(
                chunks.stream().mapToInt(chunk -> chunk.length).sum());
        while (!chunks.isEmpty()) {
            whole.put(chunks.remove());
        }
        return whole.array();
    }
}
