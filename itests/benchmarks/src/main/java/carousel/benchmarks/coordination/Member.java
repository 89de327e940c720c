package carousel.benchmarks.coordination;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/**
 * One member, or the client of one etcd server. It prints one line of numbers when it has started, and one for
 * each command on its input. Points in time are those of {@link System#nanoTime}, which all processes share on Linux.
 */
public final class Member {
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final int FILL_WINDOW_BYTES = 1 << 20;
    private static final int FILL_WINDOW_WRITES = 1000;

    private final Store store;
    private CompletableFuture<Long> grantNanos = new CompletableFuture<>();

    private Member(Store store) {
        this.store = store;
    }

    /**
     * Arguments: the system, the comma-separated addresses of all members, this member's index from 0, its data
     * directory, and Carousel's limit of the state in bytes.
     */
    public static void main(String[] arguments) {
        PrintStream responses = System.out;
        System.setOut(System.err); // JGroups prints its address.
        try {
            Member member = new Member(open(arguments));
            responses.println(System.nanoTime());
            BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            for (String line = commands.readLine(); line != null; line = commands.readLine()) {
                responses.println(Arrays.stream(member.run(line.split(" ", -1)))
                        .mapToObj(Long::toString)
                        .collect(Collectors.joining(" ")));
            }
        } catch (Exception | Error e) {
            e.printStackTrace();
            Runtime.getRuntime().halt(1);
        }
        Runtime.getRuntime().halt(0);
    }

    private static Store open(String[] arguments) throws Exception {
        List<String> addresses = List.of(arguments[1].split(",", -1));
        int index = Integer.parseInt(arguments[2]);
        Path directory = Path.of(arguments[3]);
        return switch (arguments[0]) {
            case "Carousel" -> new CarouselStore(addresses, index, directory, Long.parseLong(arguments[4]));
            case "jgroups-raft" -> new JGroupsRaftStore(addresses, index, directory);
            case "etcd" -> new EtcdStore(addresses.get(index));
            default -> throw new IllegalArgumentException("Unknown system " + arguments[0]);
        };
    }

    private long[] run(String[] command) throws Exception {
        return switch (command[0]) {
            case "writes" -> load(Load.writes(store), command);
            case "reads" -> load(Load.reads(store), command);
            default -> new long[] {runForNumber(command)};
        };
    }

    private static long[] load(Load load, String[] command) {
        Load.Result result = load.run(Integer.parseInt(command[1]), Long.parseLong(command[2]));
        return new long[] {result.count(), result.nanos(), result.minNanos(), result.p50Nanos(), result.p99Nanos()};
    }

    private long runForNumber(String[] command) throws Exception {
        return switch (command[0]) {
            case "is-leader" -> store.isLeader() ? 1 : 0;
            case "await-write" -> awaitWrite();
            case "write-all-keys" -> Load.writeAllKeys(store);
            case "longest-pause" -> WritePauses.longestNanos(store, Long.parseLong(command[1]));
            case "tune-for-locks" -> tuneForLocks(command[1].equals("1"));
            case "request" -> request();
            case "await-grant" -> grantNanos.join();
            case "release" -> release();
            case "fill" -> fill(Integer.parseInt(command[1]), Integer.parseInt(command[2]));
            case "size" -> ((CarouselStore) store).localSize();
            case "heap" -> liveHeapBytes();
            default -> throw new IllegalArgumentException("Unknown command " + command[0]);
        };
    }

    /**
     * Returns the time of the first write that succeeds. Attempts overlap, so that the result does not depend on how long
     * a system takes to fail a write that it has sent to a lost leader.
     */
    private long awaitWrite() {
        CompletableFuture<Long> successNanos = new CompletableFuture<>();
        while (!successNanos.isDone()) {
            var _ = store.put("key0", Load.VALUE).thenRun(() -> successNanos.complete(System.nanoTime()));
            LockSupport.parkNanos(RETRY_NANOS);
        }
        return successNanos.join();
    }

    private long tuneForLocks(boolean forLocks) {
        store.tuneForLocks(forLocks);
        return 0;
    }

    /** Requests the lock, and returns 1 if it has been granted by the time that a later write is committed. */
    private long request() {
        grantNanos = store.acquire().thenApply(granted -> System.nanoTime());
        store.put("key0", Load.VALUE).join();
        return grantNanos.isDone() ? 1 : 0;
    }

    /** Releases the lock, and returns the time before the call. */
    private long release() {
        long startNanos = System.nanoTime();
        store.release().join();
        return startNanos;
    }

    private long fill(int entries, int valueBytes) {
        byte[] value = new byte[valueBytes];
        Queue<CompletableFuture<?>> inFlight = new ArrayDeque<>();
        for (int number = 0; number < entries; number++) {
            inFlight.add(store.put("entry" + number, value));
            if (inFlight.size() >= Math.min(FILL_WINDOW_WRITES, FILL_WINDOW_BYTES / valueBytes)) {
                inFlight.remove().join();
            }
        }
        inFlight.forEach(CompletableFuture::join);
        return entries;
    }

    private static long liveHeapBytes() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }
}
