package carousel.metrics.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import carousel.api.cmap.CmapValue;
import carousel.itest.doubles.FakeCmap;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import javax.management.AttributeNotFoundException;
import javax.management.MBeanException;
import javax.management.MBeanServer;
import javax.management.MBeanServerFactory;
import javax.management.ObjectName;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class StatisticsBeansTest {
    private static final String LINK = "carousel:node=\"node1\",type=Link,peer=2,link=0";
    private static final String TOTEM = "carousel:node=\"node1\",type=Totem";

    private final MBeanServer server = MBeanServerFactory.newMBeanServer();
    private final FakeCmap keys = new FakeCmap().with("stats.srp.orf_token_rx", CmapValue.unsigned64(7));
    private final List<Runnable> scheduled = new ArrayList<>();
    private final List<Long> delaysMillis = new ArrayList<>();
    private final StatisticsBeans beans = new StatisticsBeans(keys, server, "node1", (task, delayMillis) -> {
        scheduled.add(task);
        delaysMillis.add(delayMillis);
    });

    private void runScheduled() {
        List<Runnable> due = List.copyOf(scheduled);
        scheduled.clear();
        delaysMillis.clear();
        due.forEach(Runnable::run);
    }

    @AfterEach
    void close() {
        if (keys.isTracked()) {
            beans.close();
        }
    }

    private Set<String> names() throws Exception {
        return server.queryNames(new ObjectName("carousel:*"), null).stream()
                .map(ObjectName::toString)
                .collect(Collectors.toSet());
    }

    private Object attribute(String bean, String attribute) throws Exception {
        return server.getAttribute(new ObjectName(bean), attribute);
    }

    @Test
    void readsValuesOnDemand() throws Exception {
        assertEquals(7L, attribute(TOTEM, "OrfTokenRx"));
        keys.with("stats.srp.orf_token_rx", CmapValue.unsigned64(8));
        assertEquals(8L, attribute(TOTEM, "OrfTokenRx"));
        assertThrows(AttributeNotFoundException.class, () -> attribute(TOTEM, "Nothing"));
        assertEquals(
                List.of("OrfTokenRx=8"),
                server.getAttributes(new ObjectName(TOTEM), new String[] {"OrfTokenRx"}).asList().stream()
                        .map(found -> found.getName() + "=" + found.getValue())
                        .toList());
    }

    @Test
    void registersAndUnregistersBeansWithTheirKeys() throws Exception {
        keys.with("stats.knet.node2.link0.up_count", CmapValue.unsigned32(1));
        keys.with("stats.knet.node2.link0.mtu", CmapValue.unsigned32(1446));
        runScheduled();
        assertEquals(Set.of(TOTEM, LINK), names());
        assertEquals(1446L, attribute(LINK, "Mtu"));
        keys.without("stats.knet.node2.link0.mtu");
        runScheduled();
        assertThrows(AttributeNotFoundException.class, () -> attribute(LINK, "Mtu"));
        keys.without("stats.knet.node2.link0.up_count");
        runScheduled();
        assertEquals(Set.of(TOTEM), names());
    }

    @Test
    void readsRarelyUntilTheNodelistChanges() {
        for (int i = 0; i < 10; i++) {
            runScheduled();
        }
        assertEquals(List.of(60_000L), delaysMillis);
        keys.with("nodelist.node.1.ring1_addr", CmapValue.of("192.0.2.2"));
        assertEquals(List.of(60_000L, 1000L), delaysMillis);
        runScheduled();
        assertEquals(List.of(1000L), delaysMillis);
        beans.close();
        runScheduled();
        assertEquals(List.of(), delaysMillis);
    }

    @Test
    void readFailsWithoutANode() {
        keys.isNodeRunning = false;
        assertThrows(MBeanException.class, () -> attribute(TOTEM, "OrfTokenRx"));
    }

    @Test
    void closeUnregistersAllBeans() throws Exception {
        beans.close();
        assertEquals(Set.of(), names());
        assertFalse(keys.isTracked());
    }
}
