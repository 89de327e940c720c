package carousel.itest.fuzz;

import carousel.administration.internal.AdministrationTarget;
import carousel.cluster.internal.ClusterTarget;
import carousel.console.internal.ConsoleTarget;
import carousel.satellite.link.FrameTarget;
import carousel.service.maglev.internal.common.control.BalancerTarget;
import carousel.service.sam.internal.singleton.placement.PlacementTarget;
import carousel.service.satellite.internal.RosterTarget;
import carousel.transport.tcp.internal.FramingTarget;
import java.util.List;
import java.util.Locale;

/** The targets of {@code carousel fuzz network}. Each lives in the package of the package-private parser it tests. */
enum NetworkTarget {
    SATELLITE(FrameTarget.class),
    TCP(FramingTarget.class),
    MAGLEV(BalancerTarget.class),
    PARENTS(RosterTarget.class),
    CONSOLE(ConsoleTarget.class),
    ADMINISTRATION(AdministrationTarget.class),
    SINGLETONS(PlacementTarget.class),
    CLUSTER(ClusterTarget.class);

    private final Class<?> entry;

    NetworkTarget(Class<?> entry) {
        this.entry = entry;
    }

    /** Returns the class whose {@code fuzzerTestOneInput} Jazzer calls. */
    Class<?> entry() {
        return entry;
    }

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns well-formed inputs, written by the product's own encoders. */
    List<byte[]> seeds() {
        return switch (this) {
            case SATELLITE -> FrameTarget.seeds();
            case TCP -> FramingTarget.seeds();
            case MAGLEV -> BalancerTarget.seeds();
            case PARENTS -> RosterTarget.seeds();
            case CONSOLE -> ConsoleTarget.seeds();
            case ADMINISTRATION -> AdministrationTarget.seeds();
            case SINGLETONS -> PlacementTarget.seeds();
            case CLUSTER -> ClusterTarget.seeds();
        };
    }
}
