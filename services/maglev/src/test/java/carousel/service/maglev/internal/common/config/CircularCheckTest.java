package carousel.service.maglev.internal.common.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the rejection of checks that need the floating address which waits for them. */
class CircularCheckTest {
    @ParameterizedTest
    @CsvSource({
        "no,  http://192.0.2.1/, 1",
        "no,  https://user:secret@[2001:db8::1]:8443/, 1",
        "no,  command curl -f http://192.0.2.1:80, 1",
        "no,  command is-listening 192.0.2.1, 0",
        "no,  http://192.0.2.11/, 0",
        "yes, http://192.0.2.1/, 0"
    })
    void rejectsTheHealthUrlOfAnOrdinaryApplication(String singleton, String health, int errors) {
        Map<String, String> keys = Map.of(
                "maglev.floating.a.addr", "192.0.2.1 2001:db8::1",
                "maglev.floating.a.application", "web",
                "sam.application.0.name", "web",
                "sam.application.0.singleton", singleton,
                "sam.application.0.health", health);
        assertEquals(errors, MaglevValidator.errors(keys).size());
    }

    @ParameterizedTest
    @CsvSource({"192.0.2.1, 0, 1", "192.0.2.1, 10, 0", "127.0.0.1, 0, 0"})
    void rejectsARequiredCheckOfTheAddress(String target, String weight, int errors) {
        Map<String, String> keys = Map.of(
                "maglev.floating.a.addr", "192.0.2.1",
                "maglev.floating.a.check", "web",
                "maglev.floating.a.check_addr", target,
                "maglev.floating.a.weight.web", weight,
                "maglev.check.web.port", "80");
        assertEquals(errors, MaglevValidator.errors(keys).size());
    }
}
