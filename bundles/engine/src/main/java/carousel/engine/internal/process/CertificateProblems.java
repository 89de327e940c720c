package carousel.engine.internal.process;

import carousel.api.internal.CertificateValidity;
import carousel.api.internal.ServiceReport;
import carousel.api.internal.diagnosis.Problem;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferencePolicy;

/**
 * Reports the certificates that expire soon or have expired.
 *
 * <p>A part of the node that depends on certificates registers a {@link Supplier} of their starts and expiries, by
 * description. Its property {@code carousel.certificates} holds the advice for their renewal. The metrics read the same services.
 * These use only the JDK's types, because the launcher has one.
 */
@Component(configurationPolicy = ConfigurationPolicy.IGNORE, service = ServiceReport.Source.class, immediate = true)
public final class CertificateProblems implements ServiceReport.Source {
    private static final String ADVICE = "carousel.certificates";

    @Reference(service = Supplier.class, target = "(" + ADVICE + "=*)", policy = ReferencePolicy.DYNAMIC)
    private volatile List<
                    Map.Entry<Map<String, Object>, Supplier<CompletionStage<Map<String, Map.Entry<Instant, Instant>>>>>>
            sources = List.of();

    @Override
    public CompletableFuture<ServiceReport> report(ServiceReport.Query query) {
        CompletionStage<List<Problem>> all = CompletableFuture.completedFuture(new ArrayList<>());
        for (var source : sources) {
            String advice = String.valueOf(source.getKey().get(ADVICE));
            all = all.thenCombine(source.getValue().get(), (problems, expiries) -> {
                problems.addAll(of(expiries, advice, Instant.now()));
                return problems;
            });
        }
        return all.toCompletableFuture().thenApply(ServiceReport::of);
    }

    static List<Problem> of(Map<String, Map.Entry<Instant, Instant>> expiries, String advice, Instant now) {
        return new TreeMap<>(expiries)
                .entrySet().stream()
                        .filter(expiry -> new CertificateValidity(
                                        expiry.getValue().getKey(),
                                        expiry.getValue().getValue())
                                .needsRenewal(now))
                        .map(expiry ->
                                problem(expiry.getKey(), expiry.getValue().getValue(), advice, now))
                        .toList();
    }

    private static Problem problem(String name, Instant expiry, String advice, Instant now) {
        return new Problem(
                Problem.Severity.WARNING,
                "certificate_expiring",
                name,
                "The certificate " + name + (expiry.isBefore(now) ? " expired at " : " expires at ") + expiry + ".",
                advice);
    }
}
