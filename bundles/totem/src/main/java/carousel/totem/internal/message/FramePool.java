package carousel.totem.internal.message;

import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Recycles frames. The pool grows on demand. To keep an idle node small, {@link #trim} releases the frames that have
 * not been used since its previous call.
 *
 * <p>Only a collection of the old generation frees a released frame's direct memory, and a node can run for weeks
 * without one. The pool therefore reuses released frames until they are collected. Otherwise each burst of messages
 * would allocate new frames, until the JVM reached its limit on direct memory and forced a full collection.
 */
public final class FramePool {
    private final Map<FrameSize, FreeList> freeLists = new EnumMap<>(FrameSize.class);

    public DatagramFrame take(FrameSize size) {
        DatagramFrame frame = freeList(size).take();
        return frame == null ? new DatagramFrame(size) : frame;
    }

    public void release(DatagramFrame frame) {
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
        final ArrayDeque<DatagramFrame> free = new ArrayDeque<>();
        private final ArrayDeque<WeakReference<DatagramFrame>> trimmed = new ArrayDeque<>();
        private int lowWater;

        @Nullable
        DatagramFrame take() {
            DatagramFrame frame = free.pollLast();
            lowWater = Math.min(lowWater, free.size());
            while (frame == null && !trimmed.isEmpty()) {
                frame = trimmed.removeLast().get();
            }
            return frame;
        }

        void trim() {
            for (int i = 0; i < lowWater; i++) {
                trimmed.addLast(new WeakReference<>(free.removeFirst()));
            }
            lowWater = free.size();
        }
    }
}
