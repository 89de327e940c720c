package carousel.engine.internal.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.internal.diagnosis.Problem;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CertificateProblemsTest {
    private static Map.Entry<Instant, Instant> dates(String start, String expiry) {
        return Map.entry(Instant.parse(start), Instant.parse(expiry));
    }

    @Test
    void warnsInTheLastQuarterAndAtMostThirtyDaysAhead() {
        Map<String, Map.Entry<Instant, Instant>> expiries = Map.of(
                "a", dates("2029-01-01T00:00:00Z", "2030-02-28T23:59:59Z"),
                "b", dates("2029-01-01T00:00:00Z", "2030-03-30T23:59:59Z"),
                "c", dates("2029-01-01T00:00:00Z", "2030-03-31T00:00:01Z"),
                "d", dates("2030-02-26T00:00:00Z", "2030-03-01T23:59:59Z"),
                "e", dates("2030-02-26T00:00:00Z", "2030-03-02T00:00:01Z"));
        assertEquals(
                List.of(
                        "The certificate a expired at 2030-02-28T23:59:59Z.",
                        "The certificate b expires at 2030-03-30T23:59:59Z.",
                        "The certificate d expires at 2030-03-01T23:59:59Z."),
                CertificateProblems.of(expiries, "Renew it.", Instant.parse("2030-03-01T00:00:00Z")).stream()
                        .map(Problem::message)
                        .toList());
    }
}
