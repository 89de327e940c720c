package carousel.benchmarks.coordination;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jgroups.JChannel;
import org.jgroups.protocols.raft.FileBasedLog;
import org.jgroups.protocols.raft.RAFT;
import org.jgroups.raft.RaftHandle;
import org.jgroups.raft.StateMachine;
import org.jspecify.annotations.Nullable;

/**
 * A member of jgroups-raft with the library's own {@code raft.xml} and a file log that is synced. The library has no
 * lock, so a small state machine provides both the map and a queue for the lock.
 */
final class JGroupsRaftStore implements Store {
    private static final byte PUT = 0;
    private static final byte ACQUIRE = 1;
    private static final byte RELEASE = 2;
    private static final byte GET = 3;

    private final byte self;
    private final RaftHandle handle;
    private volatile CompletableFuture<@Nullable Void> grant = new CompletableFuture<>();

    JGroupsRaftStore(List<String> addresses, int index, Path directory) throws Exception {
        self = (byte) index;
        String name = "m" + index;
        System.setProperty("java.net.preferIPv4Stack", "true");
        System.setProperty("jgroups.bind_addr", addresses.get(index));
        System.setProperty(
                "raft_members",
                IntStream.range(0, addresses.size())
                        .mapToObj(member -> "m" + member)
                        .collect(Collectors.joining(",")));
        System.setProperty("raft_id", name);
        System.setProperty("log_dir", directory.toString());
        JChannel channel = new JChannel("raft.xml").name(name);
        handle = new RaftHandle(channel, new Machine());
        RAFT raft = handle.raft();
        raft.logClass(FileBasedLog.class.getName());
        raft.logUseFsync(true);
        channel.connect("bench");
        if (!raft.log().useFsync()) {
            throw new IllegalStateException("jgroups-raft does not sync its log " + raft.log());
        }
    }

    @Override
    public CompletableFuture<?> put(String key, byte[] value) {
        byte[] name = key.getBytes(StandardCharsets.UTF_8);
        return submit(ByteBuffer.allocate(2 + name.length + value.length)
                .put(PUT)
                .put((byte) name.length)
                .put(name)
                .put(value)
                .array());
    }

    @Override
    public CompletableFuture<byte[]> get(String key) {
        byte[] name = key.getBytes(StandardCharsets.UTF_8);
        byte[] query = ByteBuffer.allocate(1 + name.length).put(GET).put(name).array();
        try {
            return handle.getAsync(query, 0, query.length);
        } catch (Exception e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public CompletableFuture<?> acquire() {
        CompletableFuture<@Nullable Void> granted = new CompletableFuture<>();
        grant = granted;
        return CompletableFuture.allOf(submit(new byte[] {ACQUIRE, self}), granted);
    }

    @Override
    public CompletableFuture<?> release() {
        return submit(new byte[] {RELEASE, self});
    }

    @Override
    public boolean isLeader() {
        return handle.isLeader();
    }

    /** By default, a follower learns of a commit only with the next write or after a second, which delays a grant. */
    @Override
    public void tuneForLocks(boolean forLocks) {
        handle.raft().sendCommitsImmediately(forLocks);
    }

    private CompletableFuture<?> submit(byte[] command) {
        try {
            return handle.setAsync(command, 0, command.length);
        } catch (Exception e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private final class Machine implements StateMachine {
        private final Map<String, byte[]> entries = new HashMap<>();
        private final Queue<Byte> lockQueue = new ArrayDeque<>();

        @Override
        public byte @Nullable [] apply(byte[] data, int offset, int length, boolean returnsResponse) {
            ByteBuffer command = ByteBuffer.wrap(data, offset, length);
            byte type = command.get();
            if (type == PUT) {
                byte[] key = new byte[command.get()];
                byte[] value = new byte[command.get(key).remaining()];
                command.get(value);
                entries.put(new String(key, StandardCharsets.UTF_8), value);
                return null;
            }
            if (type == GET) {
                return entries.getOrDefault(
                        new String(data, offset + 1, length - 1, StandardCharsets.UTF_8), new byte[0]);
            }
            Byte member = command.get();
            if (type == ACQUIRE) {
                lockQueue.add(member);
            } else {
                lockQueue.remove(member);
            }
            reportGrant();
            return null;
        }

        private void reportGrant() {
            if (!lockQueue.isEmpty() && lockQueue.element() == self) {
                grant.complete(null);
            }
        }

        @Override
        public void writeContentTo(DataOutput output) throws IOException {
            output.writeInt(entries.size());
            for (Map.Entry<String, byte[]> entry : entries.entrySet()) {
                output.writeUTF(entry.getKey());
                output.writeInt(entry.getValue().length);
                output.write(entry.getValue());
            }
            output.writeInt(lockQueue.size());
            for (byte member : lockQueue) {
                output.writeByte(member);
            }
        }

        @Override
        public void readContentFrom(DataInput input) throws IOException {
            entries.clear();
            for (int count = input.readInt(); count > 0; count--) {
                String key = input.readUTF();
                byte[] value = new byte[input.readInt()];
                input.readFully(value);
                entries.put(key, value);
            }
            lockQueue.clear();
            for (int count = input.readInt(); count > 0; count--) {
                lockQueue.add(input.readByte());
            }
            reportGrant();
        }
    }
}
