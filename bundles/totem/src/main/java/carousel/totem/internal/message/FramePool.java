package carousel.totem.internal.message;

import java.util.ArrayDeque;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Recycles frames. The pool grows on demand. To keep an idle node small, {@link #trim} releases the frames that have
 * not been used since its previous call.
 */
public final class FramePool {
    private final Map<FrameSize, FreeList> freeLists = new EnumMap<>(FrameSize.class);

    public Frame take(FrameSize size) {
        Frame frame = freeList(size).take();
        return frame == null ? new Frame(size) : frame;
    }

    public void release(Frame frame) {
        freeList(frame.size).free.addLast(frame);
    }

    public void trim() {
        freeLists.values().forEach(FreeList::trim);
    }

    /** Returns the total capacity of the free frames in bytes. */
    public long freeBytes() {
        long bytes = 0;
        for (Map.Entry<FrameSize, FreeList> freeList : freeLists.entrySet()) {
            bytes += (long) freeList.getKey().capacity()
                    * freeList.getValue().free.size();
        }
        return bytes;
    }

    private FreeList freeList(FrameSize size) {
        return freeLists.computeIfAbsent(size, first -> new FreeList());
    }

    private static final class FreeList {
        final ArrayDeque<Frame> free = new ArrayDeque<>();
        private int lowWater;

        @Nullable
        Frame take() {
            Frame frame = free.pollLast();
            lowWater = Math.min(lowWater, free.size());
            return frame;
        }

        void trim() {
            for (int i = 0; i < lowWater; i++) {
                free.pollFirst();
            }
            lowWater = free.size();
        }
    }
}
