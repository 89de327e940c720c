package carousel.itest.verify.maglev;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Checks the test vectors of one kind. */
@FunctionalInterface
interface VectorCase {
    /** Returns the difference, or null if the case passes. */
    @Nullable
    String verify(JsonNode one) throws IOException;
}
