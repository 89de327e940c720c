package carousel.console.internal.query;

import java.util.Objects;

/** A page's request for one node's data. */
public record Query(int node, Topic topic) {
    public Query {
        Objects.requireNonNull(topic);
    }
}
