package carousel.engine.internal.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProcessExitDeadlineTest {
    private final List<Integer> statuses = new ArrayList<>();
    private final List<Runnable> deadlines = new ArrayList<>();
    private final ProcessExit process = new ProcessExit(statuses::add, deadlines::add);

    @Test
    void exitsAtTheDeadlineIfTheServicesNeverStop() {
        process.exitAtDeadline(15);
        assertEquals(List.of(), statuses);
        deadlines.forEach(Runnable::run);
        assertEquals(List.of(15), statuses);
    }

    @Test
    void doesNotExitASecondTime() {
        process.exitAtDeadline(15);
        process.exit(15);
        deadlines.forEach(Runnable::run);
        assertEquals(List.of(15), statuses);
    }
}
