package carousel.totem.internal.message;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import org.junit.jupiter.api.Test;

class FramePoolTest {
    @Test
    void trimReleasesUnusedFrames() {
        FramePool pool = new FramePool();
        DatagramFrame first = pool.take(FrameSize.LARGE);
        DatagramFrame second = pool.take(FrameSize.LARGE);
        pool.release(first);
        pool.release(second);
        pool.trim();
        assertSame(second, pool.take(FrameSize.LARGE)); // was in use since the last trim
        pool.release(second);
        pool.trim(); // one was enough
        pool.trim(); // none was
        assertEquals(0, pool.freeBytes());
    }

    @Test
    void reusesTrimmedFramesThatHaveNotBeenCollected() {
        FramePool pool = new FramePool();
        DatagramFrame frame = pool.take(FrameSize.LARGE);
        pool.release(frame);
        pool.trim();
        pool.trim();
        assertEquals(0, pool.freeBytes());
        assertSame(frame, pool.take(FrameSize.LARGE));
        assertNotSame(frame, pool.take(FrameSize.LARGE));
    }
}
