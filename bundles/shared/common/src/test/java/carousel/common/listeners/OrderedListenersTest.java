package carousel.common.listeners;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.internal.DirectQuorumListener;
import carousel.api.quorum.QuorumListener;
import carousel.api.quorum.QuorumState;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.slf4j.helpers.NOPLogger;

/** Checks when a listener starts and stops receiving events. */
class OrderedListenersTest {
    private final OrderedListeners<List<String>> listeners =
            new OrderedListeners<>(Runnable::run, NOPLogger.NOP_LOGGER);
    private final List<String> listener = new ArrayList<>();

    @Test
    void expectedListenerGetsNothingBeforeInitialState() {
        listeners.expect(listener);
        listeners.notifyEach(events -> events.add("change"));
        listeners.begin(listener, events -> events.add("state"));
        listeners.notifyEach(events -> events.add("change"));
        assertEquals(List.of("state", "change"), listener);
    }

    @Test
    void listenerKeepsReceivingEventsAfterAnError() {
        listeners.add(listener, events -> {
            throw new AssertionError("on purpose");
        });
        listeners.notifyEach(events -> events.add("change"));
        assertEquals(List.of("change"), listener);
    }

    @Test
    void directListenerDoesNotWaitForTheExecutor() {
        OrderedListeners<QuorumListener> starved = new OrderedListeners<>(task -> {}, NOPLogger.NOP_LOGGER);
        List<QuorumState> states = new ArrayList<>();
        DirectQuorumListener direct = states::add;
        starved.add(direct, added -> {});

        starved.notifyEach(each -> each.quorumChanged(QuorumState.UNDECIDED));

        assertEquals(List.of(QuorumState.UNDECIDED), states);
    }

    /** Another thread delivers the initial state, so the listener can be removed before that. */
    @Test
    void listenerRemovedBeforeInitialStateGetsNothing() {
        listeners.expect(listener);
        listeners.remove(listener);
        listeners.begin(listener, events -> events.add("state"));
        listeners.notifyEach(events -> events.add("change"));
        assertEquals(List.of(), listener);
    }
}
