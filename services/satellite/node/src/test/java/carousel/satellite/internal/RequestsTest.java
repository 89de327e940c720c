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

/** A request to the parent always ends. */
class RequestsTest {
    private final ManualLoop loop = new ManualLoop();
    private final ParentLink parent = new ParentLink();
    private final Requests requests = new Requests(loop, parent);
    private final EmbeddedChannel wire = new EmbeddedChannel();

    @BeforeEach
    void connect() {
        Entrance entrance = new Entrance(loop, parent, new Entrance.Identity("cluster", 1001, "edge"));
        parent.replaceBy(
                LinkChannel.of(wire, new ChannelInboundHandlerAdapter(), 1 << 20, entrance),
                new Frame.ParentHello(Frame.VERSION, "cluster", 1, 1001, true, new RingId(1, 4), List.of(1)));
    }

    @AfterEach
    void disconnect() {
        wire.finishAndReleaseAll();
    }

    private CompletableFuture<String> ask() {
        CompletableFuture<String> answer = requests.ask(new Call.Nodes(), Result.Done.class, done -> "answer");
        loop.run();
        return requests.orWithoutParent(answer, "substitute")
                .exceptionally(failure -> Requests.hasStatus(failure, CorosyncStatus.TRY_AGAIN) ? "try again" : "other")
                .orTimeout(20, TimeUnit.SECONDS);
    }

    @Test
    void failsWhenTheParentStaysConnectedButDoesNotAnswer() {
        CompletableFuture<String> answer = ask();
        loop.advanceMillis(TimeUnit.SECONDS.toMillis(Requests.TIMEOUT_SECONDS) - 1);
        assertFalse(answer.isDone());
        loop.advanceMillis(1);
        assertEquals("try again", answer.join());
        assertTrue(parent.isThere());
    }

    @Test
    void answerCancelsTheTimeout() {
        CompletableFuture<String> answer = ask();
        parent.received(new Frame.Answer(1, new Result.Done()));
        assertEquals("answer", answer.join());
        assertEquals(0, loop.runningTimers());
    }

    @Test
    void endsImmediatelyWhenTheParentIsLost() {
        CompletableFuture<String> pending = ask();
        parent.disconnect("test");
        assertEquals("substitute", pending.join());
        assertEquals("substitute", ask().join());
    }
}
