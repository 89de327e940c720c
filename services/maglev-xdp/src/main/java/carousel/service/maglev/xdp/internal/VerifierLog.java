package carousel.service.maglev.xdp.internal;

import carousel.api.internal.os.SystemCallException;
import com.sun.jna.Memory;
import com.sun.jna.Pointer;
import java.util.List;
import java.util.Optional;

/** The kernel verifier's report on one program. It must stay reachable until the program is loaded. */
final class VerifierLog {
    /** Errors and statistics only. A trace would overflow any buffer, and Linux before 6.4 then loses the error. */
    private static final int STATISTICS = 4;

    private static final int BUFFER_BYTES = 64 << 10;
    private static final int MAX_REASON_LINES = 3;
    private static final String FIRST_STATISTIC = "verification time";

    private final Memory buffer = Structs.zeroed(BUFFER_BYTES);

    VerifierLog(Pointer program) throws SystemCallException {
        LibBpf.check(LibBpf.bpf_program__set_log_level(program, STATISTICS));
        LibBpf.check(LibBpf.bpf_program__set_log_buf(program, buffer, BUFFER_BYTES));
    }

    /** Returns why the verifier has rejected the program, or nothing if it has not. */
    Optional<String> reason() {
        List<String> errors = buffer.getString(0)
                .lines()
                .takeWhile(line -> !line.startsWith(FIRST_STATISTIC))
                .toList();
        return errors.isEmpty()
                ? Optional.empty()
                : Optional.of(String.join(
                        "; ", errors.subList(Math.max(0, errors.size() - MAX_REASON_LINES), errors.size())));
    }
}
