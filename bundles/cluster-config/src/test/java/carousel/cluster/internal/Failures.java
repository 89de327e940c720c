package carousel.cluster.internal;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.cluster.internal.store.ClusterException;

public final class Failures {
    private Failures() {}

    /** Asserts that an action fails with a message that contains this text. */
    public static void expect(String text, org.junit.jupiter.api.function.Executable action) {
        String reason = assertThrows(ClusterException.class, action).reason();
        assertTrue(reason.contains(text), reason);
    }
}
