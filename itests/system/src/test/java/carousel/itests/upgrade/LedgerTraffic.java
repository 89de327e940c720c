package carousel.itests.upgrade;

import static org.junit.jupiter.api.Assertions.assertIterableEquals;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.traffic.LoadPeer;
import carousel.itests.fixture.traffic.Traffic;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * Sends numbered messages from one node, and appends to the {@link LedgerBundle ledger} there. No operation may fail. A
 * message's number is its length, which the receivers log.
 */
final class LedgerTraffic implements Traffic {

    /** Leaves CPU time for the node that starts. */
    private static final long PAUSE_MILLIS = 100;

    private final LoadPeer peer;
    private final String nodeId;
    private final int earlierMessages;
    private final CompletableFuture<Long> batches;
    private final CompletableFuture<Long> appends;
    private final AtomicLong entries;
    private volatile boolean isStopped;

    private interface Step {
        void take(long index) throws IOException;
    }

    /** Starts the traffic. {@link #stop} adds the number of appended entries to {@code entries}. */
    LedgerTraffic(LoadPeer peer, AtomicLong entries) throws IOException {
        this.peer = peer;
        this.entries = entries;
        nodeId = peer.node().shell("cmapctl -q -g runtime.votequorum.this_node_id");
        earlierMessages = peer.messages().messages().size();
        batches = repeat(this::sendBatch);
        appends = repeat(index -> peer.node().shell("ledger:append"));
    }

    private void sendBatch(long index) throws IOException {
        String sizes = LongStream.rangeClosed(index * BATCH_MESSAGES + 1, (index + 1) * BATCH_MESSAGES)
                .mapToObj(number -> "=" + number)
                .collect(Collectors.joining(","));
        peer.send(BATCH_MESSAGES, index, sizes);
    }

    private CompletableFuture<Long> repeat(Step step) {
        return CompletableFuture.supplyAsync(
                () -> {
                    long index = 0;
                    try {
                        while (!isStopped) {
                            step.take(index++);
                            Thread.sleep(PAUSE_MILLIS);
                        }
                    } catch (IOException | InterruptedException e) {
                        throw new CompletionException(e);
                    }
                    return index;
                },
                task -> new Thread(task, "traffic of node " + nodeId).start());
    }

    /** Also asserts that the sender has received each of its messages once and in order. */
    @Override
    public long stop() {
        isStopped = true;
        entries.addAndGet(appends.join());
        long sent = batches.join() * BATCH_MESSAGES;
        List<Long> expected = LongStream.rangeClosed(1, sent).boxed().toList();
        try {
            Await.untilAsserted(
                    "node " + nodeId + " has received its messages in order",
                    () -> assertIterableEquals(expected, receivedNumbers()));
        } catch (InterruptedException e) {
            throw new CompletionException(e);
        }
        return sent;
    }

    private List<Long> receivedNumbers() throws IOException {
        return peer.messages().messages().stream()
                .skip(earlierMessages)
                .map(line -> line.split(" ", -1))
                .filter(fields -> fields[1].equals(nodeId))
                .map(fields -> Long.valueOf(fields[3]))
                .toList();
    }
}
