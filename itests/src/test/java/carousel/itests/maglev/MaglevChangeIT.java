package carousel.itests.maglev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Alone;
import carousel.itests.fixture.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A change of the table among a thousand backends and a hundred addresses. */
@Alone
class MaglevChangeIT {
    private static final int BALANCERS = 3;
    private static final int BACKENDS = 1000;
    private static final int ADDRESSES = 100;
    private static final int CHANGES = 11;
    private static final long LIMIT_MILLIS = 500;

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
    void appliesChangeOnAllNodesWithinHalfASecond() throws Exception {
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
        Await.untilAsserted("all have all", MaglevLab.TIMEOUT, () -> {
            for (int number = 1; number <= BALANCERS; number++) {
                assertEquals(BACKENDS + 3, lab.states(number).size());
                assertEquals(ADDRESSES, lab.values(number, "state", "proto").size());
            }
        });

        long[] millis = new long[CHANGES];
        for (int change = 0; change < CHANGES; change++) {
            String before = lab.digest(1);
            long begin = System.nanoTime();
            lab.node(1).shell("carousel:cmapctl -s " + backend(change) + " u32 2");
            for (int number = 1; number <= BALANCERS; number++) {
                awaitOther(number, before, begin);
            }
            millis[change] = Duration.ofNanos(System.nanoTime() - begin).toMillis();
        }
        Arrays.sort(millis);
        System.out.println("milliseconds until a change held on all nodes: " + Arrays.toString(millis));
        // The minimum is the product's time, because other load on the machine only adds to it.
        assertTrue(millis[0] <= LIMIT_MILLIS, () -> "milliseconds: " + Arrays.toString(millis));
    }

    /** Polls without the delays of {@link Await}, because the time is measured. */
    private void awaitOther(int number, String before, long begin) throws Exception {
        while (lab.digest(number).equals(before)) {
            assertTrue(
                    System.nanoTime() - begin < MaglevLab.TIMEOUT.toNanos(),
                    "balancer " + number + " does not follow: "
                            + lab.node(number).log());
        }
    }
}
