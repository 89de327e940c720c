package carousel.console.internal.incident;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.console.internal.support.JsonBytes;
import carousel.console.internal.view.ConsoleReport;
import carousel.console.internal.view.Timeline;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecretFilterTest {
    private final SecretFilter secrets = new SecretFilter();

    private String clean(String file, String content) {
        return new String(secrets.removeFrom(file, content.getBytes(UTF_8)), UTF_8);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "totem.key",
                "maglev.hash_key",
                "quorum.device.heuristics.exec_bmc",
                "app.Password",
                "app.db_pass",
                "app.token",
                "app.secret_value",
                "sam.application.0.environment.ANY",
                "sam.application.0.command",
                "sam.application.0.arguments",
                "sam.application.0.java_options",
                "sam.application.0.health"
            })
    void omitsTheValueOfASecretKey(String key) {
        assertEquals(key + " = (left out)\n", clean(NodeDiagnostics.CONFIGURATION, key + " = 1\n"));
    }

    @Test
    void keepsOtherValues() {
        String lines = "totem.token = 3000\ntotem.keyfile = /etc/k\nsam.application.0.health = alive\n";
        assertEquals(lines, clean(NodeDiagnostics.CONFIGURATION, lines));
    }

    @Test
    void masksSecretsInOtherFilesWithoutChangingTheirLength() {
        clean(NodeDiagnostics.CONFIGURATION, """
                sam.application.0.environment.URL = postgres://shop:hidden1@db/shop
                sam.application.0.environment.PASS = h\u00e4dden2
                sam.application.0.environment.DEBUG = 1
                sam.application.0.command = /bin/shop --token=hidden3
                """);
        assertEquals(
                "\0node 1: *******, ********, --token *******\0",
                clean("fdata", "\0node 1: hidden1, h\u00e4dden2, --token hidden3\0"));
        assertEquals(
                "http://********@example.org:80/******* answers; see http://localhost:9665/",
                clean("carousel.log", "http://ops:p@ss@example.org:80/T/B?x=1 answers; see http://localhost:9665/"));
    }

    @Test
    void neverMasksNames() {
        String configuration = """
                sam.application.0.command = postgres -U postgres --host db-east1 --peer 10.0.0.12
                sam.application.0.environment.PGPASSWORD = postgres
                sam.application.0.environment.POOL = web-pool
                sam.application.0.name = postgres
                nodelist.node.0.name = db-east1.example.org
                maglev.pool.web-pool.backends = 10.0.0.11 10.0.0.12
                """;
        clean(NodeDiagnostics.CONFIGURATION, configuration);
        SecretFilter ofPages = SecretFilter.of(configuration
                .lines()
                .map(line -> line.split(" = ", 2))
                .collect(Collectors.toMap(setting -> setting[0], setting -> setting[1])));
        String names = "Singleton postgres has no owner. db-east1.example.org checks web-pool/10.0.0.12.";
        assertEquals(names, ofPages.masked(names));
        assertEquals(names, clean("carousel.log", names));
        assertEquals("unknown host ********", ofPages.masked("unknown host db-east1"));
    }

    @Test
    void masksAPlainWordOfACommandOnlyInTheOutputOfApplications() {
        clean(NodeDiagnostics.CONFIGURATION, """
                sam.application.0.command = /bin/web --mode cluster --login swordfish
                sam.application.0.environment.ACTION = enable
                sam.application.0.environment.DB_PASSWORD = letmein
                """);
        assertEquals(
                "Output of web: bad login *********\nRun carousel cluster enable web. Got *******.",
                clean(
                        "carousel.log",
                        "Output of web: bad login swordfish\nRun carousel cluster enable web. Got letmein."));
    }

    @Test
    void omitsSecretsFromPages() {
        for (String key : List.of(
                "totem.key",
                "maglev.hash_key",
                "maglev.check.a.send",
                "maglev.check.a.path",
                "sam.application.0.environment.A")) {
            assertEquals("(left out)", SecretFilter.visibleValue(key, "/?a=b\nc"), key);
            assertEquals("got *******", SecretFilter.of(Map.of(key, "/?a=b\nc")).masked("got /?a=b\nc"), key);
        }
        assertEquals("/ready", SecretFilter.visibleValue("maglev.check.a.path", "/ready"));
        assertEquals("3000", SecretFilter.visibleValue("runtime.config.totem.token", "3000"));
    }

    @Test
    void masksTheTimelineButNotItsNumbers() {
        clean(NodeDiagnostics.CONFIGURATION, "app.password = 123456\n");
        Timeline.Event event = new Timeline.Event(123456, Timeline.Kind.RELOAD, true, "bad value 123456");
        byte[] json = secrets.removeFrom(
                NodeDiagnostics.DETAILS, JsonBytes.of(new ConsoleReport.Details(List.of(), List.of(event), List.of())));
        assertEquals(
                List.of(new Timeline.Event(123456, Timeline.Kind.RELOAD, true, "bad value ******")),
                JsonBytes.read(json, ConsoleReport.Details.class).events());
    }
}
