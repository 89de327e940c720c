package carousel.itest.doubles;

import carousel.api.cpg.Cpg;
import carousel.api.totem.RingId;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/** A {@link Cpg} with defaults for the methods that most test doubles do not need. */
public interface PartialCpg extends Cpg {
    @Override
    default Set<Integer> nodesWithoutSupervisorState(RingId ring) {
        return Set.of();
    }

    @Override
    default Optional<Path> dataDirectory() {
        return Optional.empty();
    }
}
