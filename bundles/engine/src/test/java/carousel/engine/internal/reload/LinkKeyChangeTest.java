package carousel.engine.internal.reload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.crypto.ClusterSecret;
import carousel.api.transport.LinkKeys;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LinkKeyChangeTest {
    private static final ClusterSecret OLD = ClusterSecret.of(new byte[128]);
    private static final ClusterSecret NEW = ClusterSecret.of(new byte[256]);

    private final List<LinkKeys> steps = new ArrayList<>();
    private final LinkKeyChange change = new LinkKeyChange(steps::add);

    @BeforeEach
    void startWithTheOldKey() {
        change.replace(OLD);
        steps.clear();
    }

    @Test
    void acceptsThenUsesThenDropsTheOldKey() {
        change.prepare(NEW);
        change.cleanUp();
        change.activate();
        change.forget();
        assertTrue(change.isChanging());
        change.cleanUp();
        assertEquals(List.of(new LinkKeys(OLD, NEW), new LinkKeys(NEW, OLD), LinkKeys.of(NEW)), steps);
        assertFalse(change.isChanging());
    }

    @Test
    void dropsTheKeyOfARejectedReload() {
        change.prepare(NEW);
        change.forget();
        change.activate();
        assertEquals(List.of(new LinkKeys(OLD, NEW), LinkKeys.of(OLD)), steps);
    }

    @Test
    void leavesLinksAloneWhenOnlyTheCipherChanges() {
        change.prepare(OLD);
        change.activate();
        change.cleanUp();
        assertEquals(List.of(), steps);
    }
}
