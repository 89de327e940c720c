package carousel.blocks.internal.raft.log;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.blocks.internal.raft.log.Payload.Command;
import carousel.blocks.internal.raft.log.Payload.CommandReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Compares the log with a list that keeps all entries. */
class RaftLogTest {
    private final Random random = new Random(1);
    private final RaftLog log = new RaftLog();
    private final List<RaftEntry> model = new ArrayList<>();
    private int baseIndex;

    @Test
    void keepsEntriesSizesAndConfigurationsWhileItGrowsAndShrinks() {
        log.reset(LogPosition.NONE, VoterConfiguration.NONE);
        for (int term = 1; term <= 300; term++) {
            append(term, random.nextInt(200));
            if (model.size() > baseIndex && random.nextInt(4) == 0) {
                int keptCount = random.nextInt(baseIndex, model.size());
                log.truncate(keptCount + 1L);
                model.subList(keptCount, model.size()).clear();
            }
            discard(random.nextInt(baseIndex, model.size() + 1), random.nextInt(4) * 10_000L);
            assertMatchesModel();
        }
    }

    private void append(int term, int count) {
        for (int i = 0; i < count; i++) {
            Payload payload = random.nextInt(50) == 0
                    ? VoterConfiguration.NONE.withRevisions(new Revisions(model.size() + 1L, 0))
                    : new Command(new CommandReference(1, 1, i, false), new byte[random.nextInt(100)]);
            RaftEntry entry = new RaftEntry(term, payload);
            log.append(entry);
            model.add(entry);
        }
    }

    private void discard(int maxIndex, long retainedBytes) {
        log.discard(maxIndex, retainedBytes);
        while (baseIndex < maxIndex && bytesAfter(baseIndex) > retainedBytes) {
            baseIndex++;
        }
    }

    private void assertMatchesModel() {
        assertEquals(baseIndex, log.baseIndex());
        assertEquals(model.size(), log.lastIndex());
        for (int index = Math.max(1, baseIndex); index <= model.size(); index++) {
            assertEquals(new LogPosition(model.get(index - 1).term(), index), log.positionAt(index));
            assertEquals(bytesAfter(index), log.bytesAfter(index));
            assertEquals(configurationAt(index), log.configurationAt(index));
        }
        assertEquals(configurationAt(model.size()), log.configuration());
    }

    private long bytesAfter(int index) {
        return model.subList(index, model.size()).stream()
                .mapToLong(entry -> entry.payload().sizeBytes())
                .sum();
    }

    private VoterConfiguration configurationAt(int index) {
        for (int i = index - 1; i >= 0; i--) {
            if (model.get(i).payload() instanceof VoterConfiguration configuration) {
                return configuration;
            }
        }
        return VoterConfiguration.NONE;
    }
}
