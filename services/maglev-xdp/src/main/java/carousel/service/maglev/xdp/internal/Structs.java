package carousel.service.maglev.xdp.internal;

import com.sun.jna.Memory;
import java.nio.charset.StandardCharsets;

/**
 * Allocates memory for native calls. Memory that a structure points to must be kept reachable until the call returns.
 */
final class Structs {
    private Structs() {}

    static Memory zeroed(long bytes) {
        Memory memory = new Memory(bytes);
        memory.clear();
        return memory;
    }

    /** Allocates a libbpf options structure, which starts with its own size. */
    static Memory options(int bytes) {
        Memory options = zeroed(bytes);
        options.setLong(0, bytes);
        return options;
    }

    static Memory of(byte[] bytes) {
        Memory memory = new Memory(Math.max(1, bytes.length));
        memory.write(0, bytes, 0, bytes.length);
        return memory;
    }

    static Memory of(int value) {
        Memory memory = new Memory(Integer.BYTES);
        memory.setInt(0, value);
        return memory;
    }

    static Memory of(String text) {
        return of((text + '\0').getBytes(StandardCharsets.UTF_8));
    }
}
