package carousel.service.satellite.internal;

import carousel.api.internal.CertificateValidity;
import carousel.api.satellite.SatelliteOverview;
import carousel.api.satellite.Satellites;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.BinaryOperator;
import java.util.function.Supplier;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;

/** Supplies the expiry times of this parent's certificates, and of the satellites' that need renewal first. */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = Supplier.class,
        property = "carousel.certificates=Replace it, and reload the configuration of the node that has it.")
public final class ParentCertificates implements Supplier<CompletionStage<Map<String, Map.Entry<Instant, Instant>>>> {
    /** Thousands of satellites can expire on one day. The command and the metrics of the satellites show them all. */
    private static final int MAX_SATELLITES = 5;

    private final Satellites satellites;

    @Activate
    public ParentCertificates(@Reference Satellites satellites) {
        this.satellites = satellites;
    }

    @Override
    public CompletionStage<Map<String, Map.Entry<Instant, Instant>>> get() {
        // The query fails on a node that is no parent.
        return satellites.overview().handle((overview, failure) -> overview == null ? Map.of() : expiries(overview));
    }

    static Map<String, Map.Entry<Instant, Instant>> expiries(SatelliteOverview overview) {
        Map<String, Map.Entry<Instant, Instant>> expiries = new HashMap<>();
        overview.certificates()
                .forEach(own -> expiries.merge(
                        own.description(),
                        CertificateValidity.of(own).toEntry(),
                        BinaryOperator.minBy(Map.Entry.comparingByValue())));
        overview.satellites().stream()
                .filter(satellite -> satellite.certificateExpiry() != null)
                .map(satellite -> Map.entry(
                        "of satellite " + Integer.toUnsignedString(satellite.nodeId()),
                        Objects.requireNonNull(CertificateValidity.of(satellite))))
                .sorted(Map.Entry.comparingByValue(Comparator.comparing(CertificateValidity::warningTime)))
                .limit(MAX_SATELLITES)
                .forEach(expiry ->
                        expiries.put(expiry.getKey(), expiry.getValue().toEntry()));
        return expiries;
    }
}
