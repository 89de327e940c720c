package carousel.replacement;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.replacement.BundlePart.Kind;
import carousel.replacement.BundlePart.State;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class BundlePartsTest {
    private static final BundlePart COMPONENT = new BundlePart(Kind.COMPONENT, "main", State.WORKING, "", Set.of());

    private static BundlePart service(String name, State state) {
        return new BundlePart(Kind.SERVICE, name, state, state == State.NEEDS_BUNDLE ? "the id 40" : "", Set.of());
    }

    private static BundleParts parts(BundlePart... parts) {
        return new BundleParts(List.of(parts), false, false);
    }

    @Test
    void workingComponentDoesNotReplaceAnAttachedService() {
        BundleParts earlier = parts(COMPONENT, service("count", State.WORKING));

        assertEquals(
                Optional.of("it has no attached service in place of count"),
                parts(COMPONENT).lossSince(earlier));
        assertEquals(
                Optional.of("it has no attached service in place of count"),
                parts(COMPONENT, service("count", State.DISABLED)).lossSince(earlier));
    }

    @Test
    void servicesMayBeRenamedOrReducedToOne() {
        BundleParts earlier = parts(service("count", State.WORKING), service("sum", State.WORKING));

        assertEquals(Optional.empty(), parts(service("total", State.WORKING)).lossSince(earlier));
    }

    @Test
    void bundleWhoseServiceLacksItsIdIsWaiting() {
        assertEquals(
                "is waiting: its service count waits for the id 40",
                parts(COMPONENT, service("count", State.NEEDS_BUNDLE)).summary());
    }

    @Test
    void workingServiceDoesNotExcuseANewOneWithAUsedId() {
        BundleParts earlier = parts(service("count", State.WORKING));
        BundleParts now = parts(service("count", State.WORKING), service("sum", State.NEEDS_BUNDLE));

        assertEquals(Optional.of("its service sum has the id 40"), now.idConflictSince(earlier));
        assertEquals(Optional.empty(), now.idConflictSince(now));
    }

    @Test
    void componentMayWaitForARequirementThatItHadBefore() {
        BundlePart before = new BundlePart(Kind.COMPONENT, "watch", State.WORKING, "", Set.of("Node", "Cpg"));
        BundlePart after = new BundlePart(Kind.COMPONENT, "watch", State.NEEDS_BUNDLE, "a node", Set.of("Node"));

        assertEquals(Optional.empty(), parts(COMPONENT, after).lossSince(parts(COMPONENT, before)));
        assertEquals(
                Optional.of("it has no working component, because its component watch waits for a node"),
                parts(after).lossSince(parts(COMPONENT, before)));
    }
}
