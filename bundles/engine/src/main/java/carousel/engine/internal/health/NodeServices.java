package carousel.engine.internal.health;

import java.util.List;
import java.util.Optional;

/** Finds the node's bundles and OSGi services. A call may block while the framework activates a service. */
interface NodeServices {
    /** A service, with the symbolic name of the bundle that has registered it. */
    record Found<S>(S service, String bundle) {}

    enum BundleState {
        ABSENT,
        STOPPED,
        /** The bundle does not run, but only because the framework is starting or stopping. */
        PENDING,
        ACTIVE
    }

    /** Returns all services of a type, the one with the highest ranking first. */
    <S> List<Found<S>> all(Class<S> type);

    BundleState stateOf(String symbolicName);

    default <S> Optional<S> first(Class<S> type) {
        return all(type).stream().findFirst().map(Found::service);
    }
}
