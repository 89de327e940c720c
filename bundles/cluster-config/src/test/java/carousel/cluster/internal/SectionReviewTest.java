package carousel.cluster.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.SectionValidator;
import carousel.cluster.internal.protocol.Findings;
import carousel.config.internal.CorosyncConfigurationReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses the real reader, because the review depends on the words of its warnings. */
class SectionReviewTest {
    private static final String WEB = "sam {;application {;name: web;colour: red;};}";

    @TempDir
    Path directory;

    /** Reads a one-node file with further sections, whose lines are separated by semicolons. */
    private ClusterConfiguration read(String name, String sections) throws Exception {
        String text = sections + ";totem {;version: 2;cluster_name: c;};nodelist {;node {;name: a;nodeid: 1;"
                + "ring0_addr: 127.0.0.1;};};";
        return new CorosyncConfigurationReader()
                .read(Files.writeString(directory.resolve(name), text.replace(';', '\n')), "a");
    }

    private SectionReview review(String running, String next) throws Exception {
        return new SectionReview(read("running", running), read("next", next));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "sam {;application {;name: db;singelton: yes;};}",
                "sam {;application {;name: db;colour: blue;};}",
                "sam {;application {;name: db;enviroment {;A: b;};};}",
                "sam {;singleton: yes;}",
                "sam {;aplication {;name: db;};}",
                "satellites {;edge {;parent: 1;};}",
                "maglve {;mtu: 1400;}"
            })
    void newUnknownKeyInAnOwnSectionIsAMistake(String added) throws Exception {
        assertEquals(1, review(WEB, added + ";" + WEB).mistakes().size());
    }

    @Test
    void oldUnknownKeysAndThoseOfCorosyncAreNoMistakes() throws Exception {
        SectionReview review = review(WEB, "logging {;colour: on;};" + WEB);
        assertEquals(List.of(), review.mistakes());
        assertEquals(1, review.warnings().size(), review.warnings()::toString);
    }

    @Test
    void tellsNewRejectionsOfTheHostFromOldOnes() throws Exception {
        SectionValidator validator = new SectionValidator() {
            @Override
            public List<String> validate(ClusterConfiguration configuration) {
                return List.of("always wrong");
            }

            @Override
            public Map<String, String> rejectedByHost(ClusterConfiguration configuration) {
                return Map.of("web", Objects.requireNonNull(configuration.keys().get("sam.application.0.colour")));
            }
        };
        for (String colour : List.of("red", "blue")) {
            SectionReview review = review(WEB, WEB.replace("red", colour));
            review.run(validator);
            assertEquals(List.of(), review.mistakes());
            assertEquals(
                    List.of(new Findings.Rejection("web", colour, colour.equals("blue"))),
                    review.findings().rejections());
        }
    }
}
