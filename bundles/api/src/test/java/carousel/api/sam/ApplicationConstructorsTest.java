package carousel.api.sam;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.reflect.Constructor;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class ApplicationConstructorsTest {
    @Test
    void hasOnlyTheReleasedConstructorsAndTheCanonicalOne() {
        List<Integer> parameterCounts = Arrays.stream(Application.class.getConstructors())
                .map(Constructor::getParameterCount)
                .sorted()
                .toList();
        assertEquals(
                List.of(14, 17, 19, 20, 23, 24),
                parameterCounts,
                "Each public constructor must be kept forever. Give new settings a type of their own.");
    }
}
