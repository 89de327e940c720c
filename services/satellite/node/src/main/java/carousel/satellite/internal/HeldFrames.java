package carousel.satellite.internal;

import carousel.satellite.link.Frame;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** The frames that a satellite keeps for whichever parent it has after a planned move. Not thread-safe. */
final class HeldFrames {
    /** Clients notice a move only if they send more than this meanwhile, and then as ordinary flow control. */
    private static final int MAX_BYTES = 4 << 20;

    private final List<Frame> frames = new ArrayList<>();
    private final Set<Integer> requests = new HashSet<>();
    private long bytes;

    /** Keeps a frame, whose message must no longer change. */
    void add(Frame frame) {
        frames.add(frame);
        if (frame instanceof Frame.Multicast multicast) {
            bytes += multicast.message().remaining();
        } else if (frame instanceof Frame.Request request) {
            requests.add(request.number());
        }
    }

    boolean isFull() {
        return bytes >= MAX_BYTES;
    }

    boolean hasAllRequests(Set<Integer> numbers) {
        return requests.containsAll(numbers);
    }

    void forEach(Consumer<Frame> action) {
        frames.forEach(action);
    }
}
