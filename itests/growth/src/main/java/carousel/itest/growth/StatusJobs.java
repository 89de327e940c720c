package carousel.itest.growth;

import carousel.api.internal.maglev.LoadBalancer;
import carousel.api.sam.Sam;
import carousel.api.satellite.Satellites;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;

/** The command {@code growth:listed}, which counts the entries in the status of a service. */
@Component(
        service = StatusJobs.class,
        immediate = true,
        property = {"osgi.command.scope=growth", "osgi.command.function=listed"})
public final class StatusJobs {
    private final BundleContext context;

    @Activate
    public StatusJobs(BundleContext context) {
        this.context = context;
    }

    public int listed(String job, int unusedSize) {
        return switch (job) {
            case "applications" -> query(Sam.class, Sam::applications).size();
            case "addresses" ->
                query(LoadBalancer.class, LoadBalancer::status).services().size();
            case "backends" ->
                query(LoadBalancer.class, LoadBalancer::status).backends().size();
            case "floating" ->
                query(LoadBalancer.class, LoadBalancer::status).floating().size();
            case "satellites" ->
                query(Satellites.class, Satellites::overview).satellites().size();
            default -> throw new IllegalArgumentException("Unknown job: " + job);
        };
    }

    /** Looks the service up for each call, because it exists only while the configuration uses it. */
    private <S, T> T query(Class<S> type, Function<S, CompletableFuture<T>> query) {
        ServiceReference<S> reference = context.getServiceReference(type);
        try {
            return Calls.result(query.apply(context.getService(reference)));
        } finally {
            context.ungetService(reference);
        }
    }
}
