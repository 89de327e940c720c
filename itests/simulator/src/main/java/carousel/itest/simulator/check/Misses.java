package carousel.itest.simulator.check;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Collects the misses of one run, so that a missed time limit cannot hide a later violation. */
public final class Misses {
    private record Key(String property, Miss.Kind kind) {}

    private final UnaryOperator<String> describer;
    private final Map<Key, Miss> misses = new LinkedHashMap<>();

    /** Creates an empty record. The function adds the state of the nodes to a message. */
    public Misses(UnaryOperator<String> describer) {
        this.describer = describer;
    }

    /** Records a miss that is allowed if it is rare. */
    public void add(String message, long lateMillis) {
        add(Miss.Kind.RARE, message, lateMillis);
    }

    /** Records a miss, whose message begins with the property and a colon. A repetition only raises its size. */
    public void add(Miss.Kind kind, String message, long lateMillis) {
        String property = message.substring(0, message.indexOf(':'));
        misses.compute(
                new Key(property, kind),
                (key, known) -> known == null
                        ? new Miss(property, kind, describer.apply(message), lateMillis)
                        : new Miss(property, kind, known.report(), Math.max(known.lateMillis(), lateMillis)));
    }

    /** Returns the misses in the order of their first occurrence. */
    public List<Miss> list() {
        return List.copyOf(misses.values());
    }
}
