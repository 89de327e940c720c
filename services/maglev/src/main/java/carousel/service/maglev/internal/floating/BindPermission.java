package carousel.service.maglev.internal.floating;

import carousel.api.internal.diagnosis.Problem.Severity;
import carousel.service.maglev.internal.common.config.FloatingSettings;
import carousel.service.maglev.internal.common.config.MaglevValidator;
import carousel.service.maglev.internal.common.reconcile.AddressReadiness;
import carousel.service.maglev.internal.common.reconcile.Problem;
import carousel.service.maglev.internal.common.reconcile.ReconcileStep;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/**
 * Lets services bind to floating addresses that this node does not own. It covers the addresses in corosync.conf as
 * well as the agreed ones, because an application may start before the balancers have agreed. Thread-safe.
 */
public final class BindPermission implements ReconcileStep {
    private final NonlocalBind setting;
    private volatile Map<String, String> fileKeys = Map.of();
    private volatile int nodeId;

    // Guarded by this.
    private Map<String, String> parsedKeys = Map.of();
    private List<FloatingSettings> inFile = List.of();
    private List<FloatingSettings> agreed = List.of();

    /** {@code disk} runs the file I/O. */
    public BindPermission(Executor disk) {
        setting = new NonlocalBind(disk);
    }

    public void attach(int newNodeId, Path stateDirectory) {
        nodeId = newNodeId;
        setting.useStateDirectory(stateDirectory);
    }

    /** Takes the keys of corosync.conf. It does not block, because they are parsed when they are needed. */
    public void configure(Map<String, String> keys) {
        fileKeys = keys;
    }

    /** Turns the setting on now, because an application is about to start. The reconcile loop reports a failure. */
    public synchronized void prepareStart() {
        var _ = setting.allow(addresses());
    }

    @Override
    public synchronized List<Problem> reconcile(AddressReadiness readiness) {
        agreed = readiness.configuration().floating();
        List<InetAddress> addresses = addresses();
        setting.restoreExcept(addresses);
        List<String> errors = setting.allow(addresses);
        if (agreed.stream().allMatch(floating -> floating.priority(nodeId) == 0)) {
            return List.of();
        }
        // Most services do not need this setting, and a service that does is reported as down.
        return errors.stream()
                .map(message -> new Problem(Severity.NOTE, "ip_nonlocal_bind", message))
                .toList();
    }

    private List<InetAddress> addresses() {
        Map<String, String> keys = fileKeys;
        if (!keys.equals(parsedKeys)) {
            parsedKeys = keys;
            inFile = MaglevValidator.floating(keys);
        }
        return Stream.concat(inFile.stream(), agreed.stream())
                .flatMap(floating -> floating.addresses().stream())
                .map(FloatingSettings.Address::address)
                .toList();
    }
}
