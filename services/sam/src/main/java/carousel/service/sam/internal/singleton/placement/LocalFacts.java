package carousel.service.sam.internal.singleton.placement;

import java.util.Set;

/**
 * What the placement reports about this node's applications together.
 *
 * @param proven the singletons that have run on this node with their present settings
 * @param needsOtherNodes whether an application other than a singleton runs for which a shutdown must wait
 * @param stopMillis the longest time that an application has for a planned stop
 */
public record LocalFacts(Set<String> proven, boolean needsOtherNodes, long stopMillis) {
    static final LocalFacts NONE = new LocalFacts(Set.of(), false, 0);
}
