package carousel.api.internal.diagnosis;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * Receives the changes of the problems that the local node sees: its own, and those of the whole cluster. Any bundle
 * can register this OSGi service.
 *
 * <p>A problem is reported after it has lasted for five seconds. One that keeps returning is reported as cleared only
 * after a longer absence. A new listener first receives the problems that have already been reported.
 */
@ConsumerType
public interface ProblemListener {
    /** Handles a change. The calls are serialized, are not made on the event loop, and must not block. */
    void problemChanged(ProblemChange change);
}
