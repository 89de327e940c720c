package carousel.service.maglev.internal.common.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MapKeysTest {
    /** A balancer rejects the whole configuration if a boolean has another spelling. */
    @ParameterizedTest
    @CsvSource({
        "persistent, On, yes",
        "check.web.verify, TRUE, yes",
        "vip.web.conn, 0, no",
        "vip.web.frag, off, no",
        "floating.front.preempt, 1, yes",
        "pool.web.snat, False, no",
        "persistent, maybe, maybe",
        "vip.web.port, 1, 1",
        "vip.web.pool, on, on"
    })
    void replicatesOnlyBooleansAsYesOrNo(String key, String written, String replicated) {
        assertEquals(Map.of(key, replicated), MapKeys.replicated(Map.of(MapKeys.PREFIX + key, written)));
    }
}
