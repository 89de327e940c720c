package carousel.satellite.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.CorosyncStatus;
import carousel.api.totem.RingId;
import carousel.itest.doubles.ManualLoop;
import carousel.satellite.link.Call;
import carousel.satellite.link.Frame;
import carousel.satellite.link.LinkChannel;
import carousel.satellite.link.Result;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A request to the parent always ends. */
class ParentRequestsTest {
    private final ManualLoop loop = new ManualLoop();
    private final ParentLink parent = new ParentLink();
    private final ParentRequests requests = new ParentRequests(loop, parent);
    private final EmbeddedChannel wire = new EmbeddedChannel();

    @BeforeEach
    void connect() {
        ParentAcceptor entrance =
                new ParentAcceptor(loop, parent, new ParentAcceptor.Identity("cluster", 1001, "edge"));
        parent.replaceWith(
                LinkChannel.of(wire, new ChannelInboundHandlerAdapter(), 1 << 20, entrance),
                new Frame.ParentHello(Frame.PARENT_VERSION, "cluster", 1, 1001, true, new RingId(1, 4), List.of(1)));
    }

    @AfterEach
    void disconnect() {
        wire.finishAndReleaseAll();
    }

    private CompletableFuture<String> query() {
        CompletableFuture<String> answer = requests.query(new Call.Nodes(), Result.Done.class, done -> "answer");
        loop.run();
        return requests.orWithoutParent(answer, "substitute")
                .exceptionally(
                        failure -> ParentRequests.hasStatus(failure, CorosyncStatus.TRY_AGAIN) ? "try again" : "other")
                .orTimeout(20, TimeUnit.SECONDS);
    }

    @Test
    void failsWhenConnectedParentDoesNotRespond() {
        CompletableFuture<String> answer = query();
        loop.advanceMillis(TimeUnit.SECONDS.toMillis(ParentRequests.TIMEOUT_SECONDS) - 1);
        assertFalse(answer.isDone());
        loop.advanceMillis(1);
        assertEquals("try again", answer.join());
        assertTrue(parent.isConnected());
    }

    @Test
    void responseCancelsTimeout() {
        CompletableFuture<String> answer = query();
        parent.received(new Frame.Response(1, new Result.Done()));
        assertEquals("answer", answer.join());
        assertEquals(0, loop.runningTimers());
    }

    @ParameterizedTest
    @ValueSource(ints = {Integer.MAX_VALUE - 1, -2})
    void matchesResponsesAcrossTheWrapOfTheNumbers(int lastRequest) {
        parent.lastRequest = lastRequest;
        List<CompletableFuture<String>> answers = List.of(query(), query(), query());
        for (int index = 2; index >= 0; index--) {
            assertFalse(answers.get(index).isDone());
            parent.received(new Frame.Response(lastRequest + 1 + index, new Result.Done()));
            assertEquals("answer", answers.get(index).join());
        }
    }

    @Test
    void endsImmediatelyWhenTheParentIsLost() {
        CompletableFuture<String> pending = query();
        parent.disconnect("test");
        assertEquals("substitute", pending.join());
        assertEquals("substitute", query().join());
    }
}
