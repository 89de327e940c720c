package carousel.console.internal.query;

import carousel.api.sam.ApplicationStatus;
import carousel.api.sam.SingletonStatus;
import carousel.console.internal.incident.SecretFilter;
import java.util.Locale;
import java.util.Objects;

/**
 * An {@link ApplicationStatus} as consoles exchange it.
 *
 * @param fencingToken a string, because a JavaScript number cannot hold 64 bits; empty if there is none
 */
record ApplicationDetails(
        String name,
        String state,
        long processId,
        String user,
        long restarts,
        String lastFailure,
        boolean singleton,
        int ownerNodeId,
        String fencingToken,
        String waitReason) {
    static ApplicationDetails of(ApplicationStatus status, SecretFilter secrets) {
        SingletonStatus singleton = Objects.requireNonNullElse(status.singleton(), new SingletonStatus(0, 0, ""));
        return new ApplicationDetails(
                status.name(),
                status.state().name().toLowerCase(Locale.ROOT),
                status.processId(),
                status.user(),
                status.restarts(),
                secrets.masked(status.lastFailure()),
                status.singleton() != null,
                singleton.ownerNodeId(),
                singleton.fencingToken() == 0 ? "" : Long.toString(singleton.fencingToken()),
                singleton.waitReason());
    }
}
