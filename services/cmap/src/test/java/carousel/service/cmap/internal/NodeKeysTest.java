package carousel.service.cmap.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import carousel.api.cmap.CmapValue;
import carousel.api.config.ReloadPlan;
import carousel.api.totem.RingId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The keys of a running node. */
class NodeKeysTest {
    private final KeyStore store = new KeyStore();
    private final CmapService service = new CmapService(new NodeAccess(Runnable::run), new NodeKeys(store));

    private static MeasuredNode node(Map<String, CmapValue> map) {
        return new MeasuredNode(1, TestConfigurations.threeNodes(new TreeMap<>(map)));
    }

    @BeforeEach
    void attach() {
        service.attach(node(Map.of("totem.version", CmapValue.unsigned32(2), "totem.foo", CmapValue.of("bar"))));
    }

    private void ring(List<Integer> transitional, Integer... members) {
        service.syncInit(transitional, List.of(members), new RingId(1, 8));
    }

    private String values(String prefix) {
        return store.entries(prefix).entrySet().stream()
                .map(entry -> entry.getKey().substring(prefix.length()) + "=" + entry.getValue())
                .collect(Collectors.joining(","));
    }

    @Test
    void publishesMemberStatusAddressesAndJoinCounts() {
        ring(List.of(), 1);
        ring(List.of(1), 1, 2);
        assertEquals(
                "1.ip=r(0) ip(10.55.0.1) r(1) ip(10.55.1.1) ,1.join_count=1,1.status=joined,"
                        + "2.ip=r(0) ip(10.55.0.2) r(1) ip(10.55.1.2) ,2.join_count=1,2.status=joined",
                values("runtime.members."));
        ring(List.of(1), 1);
        assertEquals(CmapValue.of("left"), store.get("runtime.members.2.status"));
        ring(List.of(1), 1, 2);
        assertEquals(CmapValue.of("joined"), store.get("runtime.members.2.status"));
        assertEquals(CmapValue.unsigned32(2), store.get("runtime.members.2.join_count"));
        ring(List.of(1), 1, 2); // it was away and came back between two rings
        assertEquals(CmapValue.unsigned32(3), store.get("runtime.members.2.join_count"));
        ring(List.of(1, 2), 1, 2);
        assertEquals(CmapValue.unsigned32(3), store.get("runtime.members.2.join_count"));
        assertEquals(CmapValue.unsigned32(1), store.get("runtime.members.1.join_count"));
    }

    @Test
    void publishesServiceNames() {
        service.synchronised();
        assertEquals(
                "0.name=corosync_cmap,0.ver=0,3.name=corosync_quorum,3.ver=0,9.name=carousel_maglev,9.ver=0",
                values("internal_configuration.service."));
    }

    @Test
    void omitsTheEnvironmentOfApplicationsAtAStartAndAReload() {
        String password = "sam.application.0.environment.PASSWORD";
        MeasuredNode node = node(Map.of("sam.application.0.name", CmapValue.of("shop"), password, CmapValue.of("old")));
        NodeKeys keys = new NodeKeys(store);
        keys.attached(node);
        assertEquals("name=shop", values("sam.application.0."));

        keys.configurationChanged(new ReloadPlan(
                node.configuration(),
                node.configuration(),
                new TreeMap<>(Map.of(password, new ReloadPlan.KeyChange(CmapValue.of("old"), CmapValue.of("new")))),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                new TreeSet<>()));
        assertEquals("name=shop", values("sam.application.0."));
    }

    @Test
    void hidesThePasswordsOfApplicationsAtAStartAndAReload() {
        String health = "sam.application.0.health";
        CmapValue before = CmapValue.of("http://shop:first@localhost/");
        MeasuredNode node = node(Map.of(
                "sam.application.0.command",
                CmapValue.of("/srv/shop --password s3cret -p 80"),
                health,
                before,
                "maglev.command.db",
                CmapValue.of("mysqladmin -ps3cret ping")));
        NodeKeys keys = new NodeKeys(store);
        keys.attached(node);
        assertEquals(
                "command=/srv/shop --password *** -p 80,health=http://shop:***@localhost/",
                values("sam.application.0."));
        assertEquals("db=mysqladmin -p*** ping", values("maglev.command."));

        CmapValue after = CmapValue.of("http://shop:second@localhost/ready");
        keys.configurationChanged(new ReloadPlan(
                node.configuration(),
                node.configuration(),
                new TreeMap<>(Map.of(health, new ReloadPlan.KeyChange(before, after))),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                new TreeSet<>()));
        assertEquals(CmapValue.of("http://shop:***@localhost/ready"), store.get(health));
    }

    @Test
    void newNodeResetsItsKeysAndKeepsOthers() {
        ring(List.of(), 1, 2);
        store.set("demo.a", CmapValue.of("b"));
        store.set(NodeKeys.FORCE_GATHER, CmapValue.of("1"));
        service.detach();
        service.attach(node(Map.of("totem.version", CmapValue.unsigned32(2))));
        assertNull(store.get("totem.foo"));
        assertEquals(CmapValue.of("b"), store.get("demo.a"));
        assertEquals(CmapValue.of("no"), store.get(NodeKeys.FORCE_GATHER));
        assertEquals("", values("runtime.members."));
    }
}
