package carousel.service.maglev.internal.common.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.config.ChangeEffect;
import carousel.api.config.ClusterConfiguration;
import carousel.api.config.NodeConfiguration;
import carousel.itest.doubles.KeyOnlyConfiguration;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MaglevValidatorTest {
    private static final Map<String, String> VALID = Map.of(
            "sam.application.0.name", "web",
            "sam.application.0.user", "nobody",
            "maglev.floating.web.addr", "192.0.2.20",
            "maglev.floating.web.application", "web",
            "maglev.floating.web.priority.2", "200",
            "maglev.floating.web.check", "alive",
            "maglev.check.alive.type", "command",
            "maglev.command.alive", "/bin/true",
            "maglev.vip.shop.addr", "192.0.2.30",
            "maglev.pool.shop.backends", "10.0.0.1 10.0.0.2");
    private static final List<NodeConfiguration> NODES = List.of(
            new NodeConfiguration(1, "a", new TreeMap<>(), Collections.emptySortedMap()),
            new NodeConfiguration(2, "b", new TreeMap<>(), Collections.emptySortedMap()));

    private final MaglevValidator validator = new MaglevValidator();

    private static ClusterConfiguration file(Map<String, String> keys) {
        return KeyOnlyConfiguration.of(Path.of("corosync.conf"), keys, NODES);
    }

    private static ClusterConfiguration with(String key, String value) {
        Map<String, String> keys = new HashMap<>(VALID);
        keys.put("maglev." + key, value);
        return file(keys);
    }

    @Test
    void reportsSectionThatDoesNothingAndSingletonWithoutQuorum() {
        assertEquals(
                List.of("maglev: maglev.floating.wbe has neither an address nor a notify command. Set its key addr, or"
                        + " correct the name"),
                validator.validate(with("floating.wbe.preempt", "yes")));
        Map<String, String> keys = new HashMap<>(VALID);
        keys.putAll(Map.of("maglev.floating.web.quorum", "no", "maglev.floating.cloud.quorum", "no"));
        keys.put("maglev.command.cloud.notify_master", "/bin/true");
        assertEquals(List.of(), validator.validate(file(keys)));
        assertEquals(List.of(), validator.errors(file(keys)));
        keys.put("sam.application.0.singleton", "yes");
        assertEquals(
                List.of("maglev: maglev.floating.web.quorum is no, but the application web is a singleton, which runs"
                        + " only with quorum. Remove that key"),
                validator.errors(file(keys)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            floating.web.priority.3    | 100      | id 3, which is not
            tunnel.4294967295          | 10.0.0.9 | id 4294967295, which is not
            floating.web.priority.c.d  | 0        | c.d, which is not the name of exactly one node
            tunnel6.c                  | fd00::1  | c, which is not the name of exactly one node
            floating.web.preempt_nodes | 1 c      | c, which is not the name of exactly one node
            """)
    void reportsAnUnknownNodeButKeepsTheSection(String key, String value, String missing) {
        assertEquals(
                List.of("maglev: maglev." + key + " refers to the node " + missing
                        + " in the nodelist. The nodes are a (id 1), b (id 2)"),
                validator.validate(with(key, value)));
        assertEquals(1, MaglevValidator.floating(with(key, value).keys()).size());
    }

    @Test
    void excludedNodeMovesNoAddressWhenItLeavesOrJoins() {
        Map<String, String> unresolved = new HashMap<>(VALID);
        unresolved.put("maglev.floating.web.preempt", "yes");
        Map<String, String> resolved = new HashMap<>(unresolved);
        unresolved.put("maglev.floating.web.priority.c", "0");
        resolved.put("maglev.floating.web.priority.3", "0");
        ClusterConfiguration three = KeyOnlyConfiguration.of(
                Path.of("corosync.conf"),
                resolved,
                List.of(
                        NODES.get(0),
                        NODES.get(1),
                        new NodeConfiguration(3, "c", new TreeMap<>(), Collections.emptySortedMap())));

        assertEquals(List.of(), validator.effects(three, file(unresolved)));
        assertEquals(List.of(), validator.effects(file(unresolved), three));
    }

    @Test
    void acceptsNamesThatExist() {
        assertEquals(List.of(), validator.validate(file(VALID)));
        assertEquals(List.of(), validator.validate(with("command.web.notify_master", "/bin/true")));
        assertEquals(List.of(), validator.validate(with("command.alive.quoted", "/bin/true")));
        assertEquals(List.of(), validator.effects(file(VALID), file(VALID)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            floating.web.application | wbe       | the application wbe, which is not in the section sam
            floating.web.application | nobody    | the application nobody, which is not in the section sam
            command.wbe.notify       | /bin/true | the floating address wbe, which is not in maglev.floating
            command.aliev            | /bin/true | the check aliev, but maglev.check has none of that name with the type command
            """)
    void reportsNamesThatReferToNothing(String key, String value, String missing) {
        assertEquals(List.of("maglev: maglev." + key + " refers to " + missing), validator.validate(with(key, value)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            floating.web.priority.1           | 0          | true  | Floating address web moves if a owns it.
            floating.web.preempt              | yes        | true  | Floating address web moves to the working node with the highest priority.
            floating.web.application          | db         | true  | Floating address web is released unless its owner runs db.
            floating.web.whole                | yes        | true  | Floating address web is released unless its owner can serve every address.
            floating.db.preempt               | yes        | false | Floating address db (no address) starts on one node.
            floating.db.addr                  | 192.0.2.21 | false | Floating address db (192.0.2.21) starts on one node.
            pool.shop.backends                | 10.0.0.1   | true  | Backend 10.0.0.2 of pool shop is removed.
            pool.shop.backend.10.0.0.1.weight | 0          | false | Backend 10.0.0.1 of pool shop drains.
            pool.shop.backend.10.0.0.1.state  | disabled   | true  | Backend 10.0.0.1 of pool shop gets no more packets.
            """)
    void predictsTheEffectOfOneKey(String key, String value, boolean isDisruptive, String description) {
        assertEquals(
                List.of(new ChangeEffect(description, isDisruptive)), validator.effects(file(VALID), with(key, value)));
    }

    @Test
    void weightedCheckCanMoveAnAddressButNeverReleasesIt() {
        ClusterConfiguration weighted = with("floating.web.weight.alive", "-20");
        assertEquals(List.of(), validator.effects(file(VALID), weighted));
        assertEquals(
                List.of(ChangeEffect.disruptive(
                        "Floating address web is released unless its owner passes the new checks.")),
                validator.effects(weighted, file(VALID)));

        Map<String, String> preempting = new HashMap<>(weighted.keys());
        preempting.put("maglev.floating.web.preempt", "yes");
        assertEquals(
                List.of(ChangeEffect.disruptive(
                        "Floating address web moves to the working node with the highest priority.")),
                validator.effects(with("floating.web.preempt", "yes"), file(preempting)));
    }

    @Test
    void predictsTheEffectsOfRemovals() {
        assertEquals(
                List.of(
                        ChangeEffect.disruptive("Floating address web (192.0.2.20) is released."),
                        ChangeEffect.disruptive("Virtual address shop (192.0.2.30, TCP) stops.")),
                validator.effects(file(VALID), file(Map.of())));
        assertEquals(List.of(), validator.effects(file(VALID), file(VALID).withNodes(NODES.subList(0, 1))));
    }

    @Test
    void rejectedSectionHasNoEffect() {
        assertEquals(List.of(), validator.effects(file(VALID), with("floating.web.addr", "none")));
    }

    @Test
    void rejectsAFloatingAddressThatIsARingAddress() throws Exception {
        NodeConfiguration node = new NodeConfiguration(
                2, "b", new TreeMap<>(Map.of(1, InetAddress.getByName("192.0.2.20"))), Collections.emptySortedMap());
        assertEquals(
                List.of(
                        "maglev: the address 192.0.2.20 of maglev.floating.web is a ring address of b (id 2), so it cannot"
                                + " move. Choose an unused address"),
                validator.errors(KeyOnlyConfiguration.of(Path.of("corosync.conf"), VALID, List.of(node))));
    }
}
