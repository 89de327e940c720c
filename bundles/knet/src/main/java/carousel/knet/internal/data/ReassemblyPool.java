package carousel.knet.internal.data;

import java.util.ArrayDeque;

/** The free reassembly buffers of a link manager. All hosts share them, so an idle host holds none. */
public final class ReassemblyPool {
    private static final int MAX_IDLE = 32;

    private final ArrayDeque<ReassemblyBuffer> idle = new ArrayDeque<>(MAX_IDLE);

    ReassemblyBuffer take() {
        ReassemblyBuffer buffer = idle.pollLast();
        return buffer == null ? new ReassemblyBuffer() : buffer;
    }

    void release(ReassemblyBuffer buffer) {
        if (idle.size() < MAX_IDLE) {
            idle.addLast(buffer);
        }
    }

    public int memoryBytes() {
        int sum = 0;
        for (ReassemblyBuffer buffer : idle) {
            sum += buffer.memoryBytes();
        }
        return sum;
    }
}
