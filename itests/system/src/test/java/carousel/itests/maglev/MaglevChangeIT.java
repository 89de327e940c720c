package carousel.itests.maglev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A change of the table among a thousand backends and a hundred addresses. */
class MaglevChangeIT {
    private static final int BALANCERS = 3;
    private static final int BACKENDS = 1000;
    private static final int ADDRESSES = 100;
    private static final int CHANGES = 3;

    @TempDir
    Path directory;

    private MaglevLab lab;

    @AfterEach
    void end() throws Exception {
        if (lab != null) {
            lab.close();
        }
    }

    private static String backend(int number) {
        return "maglev.pool.web.backend.10.89." + number / 250 + "." + number % 250 + ".weight";
    }

    @Test
    void appliesChangeOnAllNodesWithOneRebuild() throws Exception {
        Optional<String> missing = MaglevLab.missing();
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        lab = new MaglevLab(directory);
        lab.start(
                MaglevLab.configuration(directory, "pool {\nweb {\nbackends: 10.88.0.11 10.88.0.12 10.88.0.13\n}\n}\n"),
                BALANCERS);
        StringBuilder keys = new StringBuilder();
        for (int number = 0; number < BACKENDS; number++) {
            keys.append(backend(number)).append(" u32 1\n");
        }
        for (int number = 0; number < ADDRESSES; number++) {
            keys.append("maglev.vip.v%1$d.addr str 192.0.2.%1$d\nmaglev.vip.v%1$d.pool str web\n".formatted(number));
        }
        lab.node(1).shell("carousel:cmapctl -p " + Files.writeString(directory.resolve("keys"), keys));
        Await.untilAsserted("all balancers have all backends and addresses", () -> {
            for (int number = 1; number <= BALANCERS; number++) {
                assertEquals(BACKENDS + 3, lab.states(number).size());
                assertEquals(ADDRESSES, lab.values(number, "state", "proto").size());
            }
        });

        for (int change = 0; change < CHANGES; change++) {
            String digestBefore = lab.digest(1);
            List<Integer> expectedRebuilds =
                    rebuilds().stream().map(count -> count + 1).toList();
            lab.node(1).shell("carousel:cmapctl -s " + backend(change) + " u32 2");
            Await.untilAsserted("all balancers have the new table", () -> {
                String digest = lab.digest(1);
                assertNotEquals(digestBefore, digest);
                for (int number = 2; number <= BALANCERS; number++) {
                    assertEquals(digest, lab.digest(number));
                }
            });
            assertEquals(expectedRebuilds, rebuilds());
        }
    }

    /** Returns how often each balancer has built its lookup table. */
    private List<Integer> rebuilds() throws IOException {
        List<Integer> counts = new ArrayList<>();
        for (int number = 1; number <= BALANCERS; number++) {
            counts.add(Integer.valueOf(lab.values(number, "table", "rebuilds").get(0)));
        }
        return counts;
    }
}
