package carousel.service.sam.internal.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SystemdTest {
    private static @Nullable String problem(String property, String value) {
        Map<String, String> properties = new HashMap<>(Map.of("LoadState", "loaded", "Type", "forking"));
        properties.put(property, value);
        return Systemd.problem("web.service", properties, true);
    }

    @Test
    void rejectsUnitsThatTheNodeCannotControl() {
        assertNull(problem("CanStop", "yes"));
        assertEquals("there is no unit web.service", problem("LoadState", "not-found"));
        assertNotNull(problem("LoadState", "masked"));
        assertNotNull(problem("Type", "oneshot"));
        assertNotNull(problem("CanStop", "no"));
        assertNotNull(problem("Id", "corosync.service"));
    }

    @Test
    void acceptsAOneshotUnitInAChainUnlessItOnlyWrapsServers() {
        Map<String, String> properties = new HashMap<>(Map.of("LoadState", "loaded", "Type", "oneshot"));
        assertNull(Systemd.problem("lvm.service", properties, false));
        properties.put("ConsistsOf", "postgresql@15-main.service");
        assertNotNull(Systemd.problem("postgresql.service", properties, false));
        properties.put("ExecStop", "{ path=/usr/sbin/rpc.nfsd }");
        assertNull(Systemd.problem("nfs-server.service", properties, false));
    }

    @ParameterizedTest
    @CsvSource({
        "deactivating, 812, 4999, true",
        "deactivating, 812, 5000, false",
        "deactivating, '', 1, false",
        "active, 812, 1, false",
        "activating, 812, 1, false"
    })
    void stopCountsAsRequestedOnlyWithAJobAndWithinTheLimit(String state, String job, long millis, boolean expected) {
        Map<String, String> unit = Map.of("ActiveState", state, "Job", job, "ActiveExitTimestampMonotonic", "7000000");
        assertEquals(expected, Systemd.isStoppingOnRequest(unit, (7000 + millis) * 1_000_000, 5000));
    }

    @Test
    void readsSeveralUnitsAndQuotedNames() {
        assertEquals(
                List.of(Map.of("Id", "a.service", "What", "UUID=1"), Map.of("Id", "b.mount")),
                Systemd.parse("Id=a.service\nWhat=UUID=1\n\nId=b.mount\n"));
        assertEquals(List.of("a.service", "a\\x2db.mount"), Systemd.unitNames("a.service \"a\\\\x2db.mount\""));
    }
}
