package carousel.satellite.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class UnreturnedMessagesTest {
    private final UnreturnedMessages messages = new UnreturnedMessages();

    private static ByteBuffer message(int content) {
        return ByteBuffer.allocate(4).putInt(0, content);
    }

    private List<ByteBuffer> left() {
        List<ByteBuffer> left = new ArrayList<>();
        messages.forEach(left::add);
        return left;
    }

    @Test
    void takesEachMessageOnce() {
        messages.add(message(1));
        messages.add(message(2));
        assertTrue(messages.take(message(1)));
        assertFalse(messages.take(message(1)));
        assertEquals(List.of(message(2)), left());
    }

    /** The ring keeps the order of what a node says, so that those before it will not come. */
    @Test
    void dropsEarlierMessages() {
        messages.add(message(1));
        messages.add(message(2));
        messages.add(message(3));
        assertTrue(messages.take(message(2)));
        assertEquals(List.of(message(3)), left());
    }

    @Test
    void ignoresMessageThatWasNeverSent() {
        messages.add(message(1));
        assertFalse(messages.take(message(7)));
        assertEquals(List.of(message(1)), left());
    }

    @Test
    void keepsOvertakenMessagesUntilTheParentHasResentThem() {
        messages.add(message(1));
        messages.add(message(2));
        messages.add(message(3));
        messages.expectResends();
        messages.add(message(4));
        assertTrue(messages.take(message(3)));
        assertTrue(messages.take(message(1)));
        assertEquals(List.of(message(2), message(4)), left());
        assertTrue(messages.take(message(4)));
        assertEquals(List.of(), left());
    }
}
