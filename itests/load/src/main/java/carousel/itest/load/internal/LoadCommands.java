package carousel.itest.load.internal;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

/**
 * Gogo commands {@code load:join}, {@code load:send}, {@code load:begin}, {@code load:end}, {@code load:count}, {@code load:pause},
 * {@code load:resume}, {@code load:crowd}.
 */
@Component(
        service = LoadCommands.class,
        immediate = true, // what was joined outlives the command
        property = {
            "osgi.command.scope=load",
            "osgi.command.function=join",
            "osgi.command.function=crowd",
            "osgi.command.function=send",
            "osgi.command.function=begin",
            "osgi.command.function=end",
            "osgi.command.function=pause",
            "osgi.command.function=resume",
            "osgi.command.function=count"
        })
public final class LoadCommands {
    /** Limits the pending bytes, because the node under test may have a small heap. */
    private static final long WINDOW_BYTES = 4 << 20;

    private static final int WINDOW = 256;
    private static final int STEP = 31;
    private static final long TIMEOUT_SECONDS = 120;

    /** Leaves CPU time for the other senders. */
    private static final long FLOW_PAUSE_MILLIS = 5;

    private record Member(CpgSession session, Recorder recorder) {
        long ownDeliveries() {
            return recorder.deliveredFrom(session.self());
        }
    }

    private record PendingSend(int sizeBytes, CompletableFuture<Void> sent) {}

    private final Cpg cpg;
    private final Map<String, Member> members = new ConcurrentHashMap<>();
    private final Map<String, Flow> flows = new ConcurrentHashMap<>();
    private final Queue<CpgSession> crowd = new ConcurrentLinkedQueue<>();

    @Activate
    public LoadCommands(@Reference Cpg cpg) {
        this.cpg = cpg;
    }

    @Deactivate
    void deactivate() throws IOException {
        crowd.forEach(CpgSession::close);
        for (Member member : members.values()) {
            member.session().close();
            member.recorder().close();
        }
    }

    /** Joins a group, records its events and returns this member's {@code node:pid}. */
    public String join(String group, String file)
            throws IOException, ExecutionException, InterruptedException, TimeoutException {
        Recorder recorder = new Recorder(Path.of(file));
        CpgSession session = cpg.join(group, recorder);
        members.put(group, new Member(session, recorder));
        session.joined().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        return session.self().toString();
    }

    /** Joins a group many times at once, and returns the number of joins for which it had a place. */
    public int crowd(String group, int count) throws ExecutionException, InterruptedException, TimeoutException {
        List<CpgSession> sessions = Stream.generate(() -> cpg.join(group, (sender, message) -> {}))
                .limit(count)
                .toList();
        crowd.addAll(sessions);
        int joined = 0;
        for (CpgSession session : sessions) {
            try {
                session.joined().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
                joined++;
            } catch (ExecutionException e) {
                if (!(e.getCause() instanceof CorosyncException error && error.status() == CorosyncStatus.TOO_BIG)) {
                    throw e;
                }
            }
        }
        return joined;
    }

    /**
     * Sends messages generated from a seed by the same rule as {@code cpgpeer}, and waits for the ring to accept them.
     *
     * @param kinds comma-separated sizes that are used in rotation: {@code 1500} for a random size of 1 to 1500 bytes,
     *     {@code =1500} for exactly that size
     */
    public String send(String group, int count, long seed, String kinds)
            throws ExecutionException, InterruptedException, TimeoutException {
        CpgSession session = member(group).session();
        String[] sizes = kinds.split(",", -1);
        Queue<PendingSend> waiting = new ArrayDeque<>();
        long waitingBytes = 0;
        long random = seed;
        for (int i = 0; i < count; i++) {
            random = next(random);
            int size = size(sizes[i % sizes.length], random >>> 33);
            random = next(random);
            int fill = (int) (random >>> 33);
            byte[] bytes = new byte[size];
            for (int k = 0; k < size; k++) {
                bytes[k] = (byte) (fill + k * STEP);
            }
            waiting.add(new PendingSend(size, session.multicast(ByteBuffer.wrap(bytes))));
            waitingBytes += size;
            while (waiting.size() >= WINDOW || waitingBytes > WINDOW_BYTES) {
                waitingBytes -= takeFirst(waiting);
            }
        }
        while (!waiting.isEmpty()) {
            takeFirst(waiting);
        }
        return "sent " + count;
    }

    /** Sends messages until it is stopped. */
    private final class Flow {
        private volatile boolean enough;
        private final CompletableFuture<Long> end;

        Flow(String group, int atATime, long firstSeed, String kinds, int maxUndelivered) {
            Member member = member(group);
            long deliveredBefore = member.ownDeliveries();
            end = CompletableFuture.supplyAsync(
                    () -> {
                        long seed = firstSeed;
                        long sent = 0;
                        try {
                            while (!enough) {
                                long undelivered = sent - (member.ownDeliveries() - deliveredBefore);
                                if (undelivered + atATime <= maxUndelivered) {
                                    send(group, atATime, seed++, kinds);
                                    sent += atATime;
                                }
                                Thread.sleep(FLOW_PAUSE_MILLIS);
                            }
                        } catch (ExecutionException | InterruptedException | TimeoutException e) {
                            throw new CompletionException(e);
                        }
                        return sent;
                    },
                    task -> new Thread(task, "flow of " + group).start());
        }
    }

    /**
     * Begins to send as {@code load:send} does, again and again with the next seed.
     *
     * @param maxUndelivered the maximum number of messages that this member has sent but not yet received
     */
    public String begin(String group, int atATime, long seed, String kinds, int maxUndelivered) {
        flows.put(group, new Flow(group, atATime, seed, kinds, maxUndelivered));
        return "begun";
    }

    /** Stops sending and waits until the ring has accepted all messages. */
    public String end(String group) throws ExecutionException, InterruptedException, TimeoutException {
        Flow flow = flows.get(group);
        if (flow == null) {
            throw new CorosyncException(
                    CorosyncStatus.NOT_EXIST, "Nothing flows in " + group + ", expected load:begin before.");
        }
        flow.enough = true;
        return "sent " + flow.end.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    private static int size(String kind, long random) {
        return kind.startsWith("=") ? Integer.parseInt(kind.substring(1)) : (int) (1 + random % Integer.parseInt(kind));
    }

    private static int takeFirst(Queue<PendingSend> waiting)
            throws ExecutionException, InterruptedException, TimeoutException {
        PendingSend first = waiting.remove();
        first.sent().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        return first.sizeBytes();
    }

    private static long next(long random) {
        return random * 6364136223846793005L + 1442695040888963407L;
    }

    /** Returns the number of delivered messages, all of which are in the file. */
    public String count(String group) throws IOException {
        Recorder recorder = member(group).recorder();
        long delivered = recorder.delivered();
        recorder.flush();
        return "count " + delivered;
    }

    /** Blocks the member's listener at its next message until {@code load:resume}. */
    public void pause(String group) {
        member(group).recorder().pause();
    }

    /** Unblocks the member's listener. */
    public void resume(String group) {
        member(group).recorder().resume();
    }

    private Member member(String group) {
        Member member = members.get(group);
        if (member == null) {
            throw new CorosyncException(
                    CorosyncStatus.NOT_EXIST,
                    "The group " + group + " was not joined here, expected load:join before.");
        }
        return member;
    }
}
