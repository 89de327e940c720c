package carousel.service.maglev.internal.common.health;

import java.net.InetAddress;
import java.util.Set;
import java.util.function.Consumer;

/** Runs health checks. */
public interface BackendProber {
    /** Runs one check. Calls back at most once, on the event loop, when the check has ended or timed out. */
    void check(Probe probe, Consumer<CheckResult> callback);

    /** Selects the addresses that belong to this host. Calls back at most once, on the event loop. */
    void findLocal(Set<InetAddress> addresses, Consumer<Set<InetAddress>> callback);
}
