package carousel.service.maglev.xdp.internal;

import carousel.api.internal.os.SystemCallException;
import com.sun.jna.Memory;
import java.lang.ref.Reference;
import java.nio.ByteBuffer;

/** Runs a program on a frame without a network interface, using {@code BPF_PROG_TEST_RUN}. */
final class TestRun {
    static final int DROP = 1;
    static final int PASS = 2;
    static final int TX = 3;

    /** The longest frame that the kernel accepts for a test run, allowing for added headers. */
    static final int MAX_FRAME_BYTES = 3400;

    private static final int OPTIONS_BYTES = 80;
    private static final int MAX_ADDED_BYTES = 64;

    private TestRun() {}

    /** The XDP action of a test run, and the frame as the program left it. */
    record Result(int action, ByteBuffer frame) {}

    static Result once(int program, byte[] frame) throws SystemCallException {
        Memory input = Structs.of(frame);
        Memory output = new Memory(frame.length + MAX_ADDED_BYTES);
        Memory options = Structs.options(OPTIONS_BYTES);
        options.setPointer(8, input);
        options.setPointer(16, output);
        options.setInt(24, frame.length);
        options.setInt(28, (int) output.size());
        options.setInt(60, 1); // repeat count
        try {
            LibBpf.check(LibBpf.bpf_prog_test_run_opts(program, options));
        } finally {
            Reference.reachabilityFence(input);
        }
        return new Result(options.getInt(56), ByteBuffer.wrap(output.getByteArray(0, options.getInt(28))));
    }
}
