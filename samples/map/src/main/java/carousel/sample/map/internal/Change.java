package carousel.sample.map.internal;

import java.util.Comparator;
import java.util.Optional;

/**
 * The latest change of a key.
 *
 * @param number the position among all changes of the map, starting at 1
 * @param writer the id of the node that requested the change
 * @param value the new value, or empty if the key was removed
 */
record Change(long number, int writer, Optional<String> value) implements Comparable<Change> {
    /** Orders by number, writer and then value, because a restarted node can give two changes the same number. */
    private static final Comparator<Change> ORDER = Comparator.comparingLong(Change::number)
            .thenComparing(Change::writer, Integer::compareUnsigned)
            .thenComparing(change -> change.value().isPresent())
            .thenComparing(change -> change.value().orElse(""));

    /** Orders changes from older to newer. The newer change wins when partitions merge. */
    @Override
    public int compareTo(Change other) {
        return ORDER.compare(this, other);
    }
}
