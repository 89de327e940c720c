package carousel.console.internal.query;

import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Computes a function again only when its input differs from the previous one. Thread-safe. */
final class LastResult<I, R> {
    private final Function<I, R> function;
    private Map.@Nullable Entry<I, R> last;

    LastResult(Function<I, R> function) {
        this.function = function;
    }

    synchronized R of(I input) {
        if (last == null || !last.getKey().equals(input)) {
            last = Map.entry(input, function.apply(input));
        }
        return last.getValue();
    }
}
