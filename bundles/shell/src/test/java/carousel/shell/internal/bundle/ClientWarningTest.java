package carousel.shell.internal.bundle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cmap.CmapValue;
import carousel.replacement.prediction.ConnectedClient;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.osgi.framework.BundleContext;

class ClientWarningTest {
    private final Map<String, CmapValue> statistics = new HashMap<>();

    private void connect(int serviceId, int processId, String name) {
        String prefix = "stats.ipcs.service" + serviceId + "." + processId + ".0x" + statistics.size() + ".";
        statistics.put(prefix + "procname", CmapValue.of(name));
        statistics.put(prefix + "requests", CmapValue.unsigned64(1));
    }

    @Test
    void namesEachClientOfTheClosedServicesOnce() {
        connect(0, 70, "sbd");
        connect(1, 71, "pacemakerd");
        connect(2, 71, "pacemakerd");
        connect(2, 72, "dlm_controld");

        assertEquals(
                Optional.of("This disconnects these C clients: dlm_controld (PID 72), pacemakerd (PID 71)."
                        + " Pacemaker then exits, and the node may be fenced."),
                ClientWarning.describe(ConnectedClient.of(statistics, id -> id > 0)));
        assertEquals(
                Optional.of("This disconnects these C clients: sbd (PID 70)."),
                ClientWarning.describe(ConnectedClient.of(statistics, id -> id == 0)));
        assertEquals(Optional.empty(), ClientWarning.describe(ConnectedClient.of(statistics, id -> id == 3)));
    }

    @Test
    void warnsInsteadOfFailingIfAServiceThrows() throws InterruptedException {
        BundleContext context = (BundleContext) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {BundleContext.class}, (proxy, method, arguments) -> {
                    throw new IllegalStateException("broken");
                });

        assertEquals(
                Optional.of(
                        "This may disconnect C clients or links. The node cannot list them: java.lang.IllegalStateException: broken"),
                new ClientWarning(new Bundles(context)).of(List.of(), true));
    }

    @Test
    void limitsTheListAndEscapesControlCharacters() {
        for (int processId = 100; processId < 125; processId++) {
            connect(2, processId, "a\033[2J");
        }

        String warning = ClientWarning.describe(ConnectedClient.of(statistics, id -> true))
                .orElseThrow();

        assertTrue(warning.endsWith("(PID 119) and 5 more."), warning);
        assertTrue(warning.chars().noneMatch(Character::isISOControl), warning);
    }
}
