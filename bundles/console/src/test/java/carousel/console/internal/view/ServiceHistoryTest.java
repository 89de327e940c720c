package carousel.console.internal.view;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.cmap.CmapValue;
import carousel.api.internal.NodeNames;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.diagnosis.ProblemChange;
import carousel.api.internal.diagnosis.ProblemChange.State;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ServiceHistoryTest {
    private static final Problem DOWN = new Problem(Problem.Severity.CRITICAL, "down", "db", "It is down.", "");

    private Instant now = Instant.EPOCH;
    private final Timeline timeline = new Timeline(() -> now);
    private final ServiceHistory history =
            new ServiceHistory(timeline, () -> new NodeNames(Map.of(1, "one", -2, "two")), 1, Runnable::run);

    private List<String> texts() {
        return timeline.events().stream().map(Timeline.Event::text).toList();
    }

    @Test
    void recordsEachOwnerOnceAndIgnoresAnOutdatedInitialValue() {
        String key = "runtime.sam.owner.my.db";
        history.keyChanged(key, CmapValue.unsigned32(1));
        history.keyChanged(key, CmapValue.unsigned32(0));
        history.keyFound(key, CmapValue.unsigned32(1));
        history.keyChanged(key, CmapValue.unsigned32(0xffff_fffeL));
        history.keyChanged(key, CmapValue.unsigned32(0xffff_fffeL));
        history.keyChanged("runtime.maglev.served.web", CmapValue.of("192.0.2.1"));
        history.keyChanged("runtime.maglev.served.web", null);
        assertEquals(
                List.of(
                        "Singleton my.db is owned by one",
                        "Singleton my.db has no owner",
                        "Singleton my.db is owned by two",
                        "Floating address web is served by one",
                        "Floating address web was released by one"),
                texts());
    }

    @Test
    void startingNodeDoesNotRecordOldStatesAsEvents() {
        history.keyFound("runtime.sam.owner.db", CmapValue.unsigned32(0));
        history.keyChanged("runtime.sam.owner.db", CmapValue.unsigned32(0xffff_fffeL));
        history.keyFound("runtime.sam.owner.web", CmapValue.unsigned32(1));
        history.keyFound("runtime.maglev.served.web", CmapValue.of("192.0.2.1"));
        history.problemChanged(new ProblemChange(State.DETECTED, DOWN));
        assertEquals(List.of("Critical, found at startup: It is down."), texts());
    }

    @Test
    void manyProblemsDoNotDisplaceOtherEvents() {
        now = now.plusSeconds(60);
        timeline.add(Timeline.Kind.QUORUM, true, "Quorum lost");
        for (int i = 0; i < Timeline.MAX_EVENTS; i++) {
            history.problemChanged(new ProblemChange(State.DETECTED, DOWN));
        }
        history.problemChanged(new ProblemChange(State.CLEARED, DOWN));
        assertEquals(List.of("Quorum lost", "Critical: It is down."), texts().subList(0, 2));
        assertEquals(List.of("Cleared: It is down."), texts().subList(Timeline.MAX_EVENTS - 1, texts().size()));
    }
}
