package carousel.engine.internal.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.diagnosis.Problem;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CertificateProblemsTest {
    @Test
    void warnsFromThirtyDaysBeforeTheExpiry() {
        Map<String, Instant> expiries = Map.of(
                "a", Instant.parse("2030-02-28T23:59:59Z"),
                "b", Instant.parse("2030-03-30T23:59:59Z"),
                "c", Instant.parse("2030-03-31T00:00:01Z"));
        assertEquals(
                List.of(
                        "The certificate a expired at 2030-02-28T23:59:59Z.",
                        "The certificate b expires at 2030-03-30T23:59:59Z."),
                CertificateProblems.of(expiries, "Renew it.", Instant.parse("2030-03-01T00:00:00Z")).stream()
                        .map(Problem::message)
                        .toList());
    }
}
