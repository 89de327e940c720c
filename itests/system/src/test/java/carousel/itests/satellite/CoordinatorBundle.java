package carousel.itests.satellite;

import carousel.api.cpg.Cpg;
import carousel.blocks.Codec;
import carousel.blocks.Coordinator;
import carousel.blocks.DistributedMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;

/** The only class of a bundle that opens a {@link Coordinator} and offers it as shell commands. */
public final class CoordinatorBundle implements BundleActivator {
    private Optional<Cpg> cpg = Optional.empty();
    private volatile Optional<Coordinator> coordinator = Optional.empty();

    @Override
    public void start(BundleContext context) {
        cpg = Optional.of(context.getService(Objects.requireNonNull(context.getServiceReference(Cpg.class))));
        String[] functions = {"vote", "follow", "fill", "write", "size", "register", "workers", "lock", "voters"};
        context.registerService(
                Object.class,
                this,
                FrameworkUtil.asDictionary(Map.of("osgi.command.scope", "probe", "osgi.command.function", functions)));
    }

    @Override
    public void stop(BundleContext context) {
        coordinator.ifPresent(Coordinator::close);
    }

    public synchronized void vote(int first, int second) {
        if (coordinator.isEmpty()) {
            coordinator = Optional.of(Coordinator.builder(cpg.orElseThrow())
                    .voters(first, second)
                    .inMemory()
                    .open());
        }
    }

    public synchronized void follow() {
        if (coordinator.isEmpty()) {
            coordinator = Optional.of(
                    Coordinator.builder(cpg.orElseThrow()).inMemory().open());
        }
    }

    private DistributedMap<byte[]> map(String name) {
        return coordinator.orElseThrow().map(name, Codec.BYTES);
    }

    public void fill(int from, int to) {
        for (int i = from; i < to; i++) {
            map("data").put("key" + i, new byte[100_000]);
        }
    }

    public void write(int count) {
        for (int i = 0; i < count; i++) {
            map("small").put("key", new byte[1]);
        }
        map("small").remove("key");
    }

    public String size() {
        return "" + map("data").size();
    }

    public void register(String name) {
        map("workers").putEphemeral(name, new byte[0]);
    }

    public String workers() {
        return map("workers").getByPrefix("").keySet().toString();
    }

    /** Returns the fencing token, or "taken". The lock is never released. */
    public String lock() {
        return coordinator
                .orElseThrow()
                .lock("invoices")
                .tryAcquire()
                .map(held -> {
                    var _ = held.lost().thenRun(held::close); // The bundle's stop waits for the handle.
                    return "" + held.fencingToken();
                })
                .orElse("taken");
    }

    public String voters() {
        return coordinator.orElseThrow().status().voters().toString();
    }
}
