package carousel.common.file;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class DescriptorsTest {
    private final IOException failure = new IOException("Zu viele offene Dateien");
    private int failuresLeft = Integer.MAX_VALUE;

    private String open() throws IOException {
        if (failuresLeft-- > 0) {
            throw failure;
        }
        return "file";
    }

    @Test
    void recognisesAShortageInAnyLanguage() {
        assertSame(
                failure,
                assertThrows(DescriptorShortageException.class, () -> Descriptors.open(this::open, () -> false))
                        .getCause());
    }

    @Test
    void repeatsACallWhoseShortageEndsBeforeTheTest() throws IOException {
        failuresLeft = 3;
        assertEquals("file", Descriptors.open(this::open, () -> true));
    }

    @Test
    void passesOnALastingFailureWhileDescriptorsAreFree() {
        assertSame(failure, assertThrows(IOException.class, () -> Descriptors.open(this::open)));
    }
}
