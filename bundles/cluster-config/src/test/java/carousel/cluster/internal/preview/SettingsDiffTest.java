package carousel.cluster.internal.preview;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.cluster.internal.store.Bytes;
import carousel.cluster.internal.store.ConfigText;
import carousel.config.internal.grammar.ConfigurationKeys;
import carousel.config.internal.grammar.MainFileSections;
import carousel.config.internal.grammar.Problems;
import carousel.config.internal.grammar.SectionDispatcher;
import carousel.config.internal.host.LocalHostSystem;
import carousel.itest.doubles.Seeds;
import carousel.text.SecretValues;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingsDiffTest {
    private static final String FILE = """
            totem {
                token: 3000
                interface {
                    linknumber: 0
                    knet_link_priority: 1
                }
                interface {
                    linknumber: 1
                    knet_link_priority: 1
                }
            }
            nodelist {
                node {
                    name: a
                    nodeid: 1
                    quorum_votes: 1
                }
                node {
                    name: b
                    nodeid: 2
                    quorum_votes: 1
                }
            }
            logging {
                debug: off
                logger_subsys {
                    subsys: QUORUM
                    debug: on
                }
                logger_subsys {
                    subsys: CPG
                    debug: on
                }
            }
            uidgid {
                uid: 1
                uid: 2
            }
            sam {
                application {
                    name: web
                    command: run
                    singleton: yes
                    environment {
                        MODE: run
                    }
                }
                application {
                    name: db
                    command: run
                    singleton: yes
                    environment {
                        MODE: run
                    }
                }
            }
            maglev {
                floating.web.preempt: yes
                floating {
                    web {
                        addr: 192.0.2.1
                        preempt: no
                    }
                    db {
                        addr: 192.0.2.2
                        preempt: no
                    }
                }
            }
            """;

    private static final List<String> VALUES = List.of(
            "1",
            "2",
            "yes",
            "no",
            "run",
            "web",
            "db",
            "",
            "a b",
            "a  b",
            "a\u00a0b",
            "\u00fc",
            "\u00f6",
            "\u00a31",
            "\u00a71",
            "run\f",
            "run --password=a",
            "run --password=b");

    private static ConfigText text(String file, Charset charset) throws IOException {
        return ConfigText.parse(new Bytes(file.getBytes(charset)));
    }

    private static List<String> lines(String after) throws IOException {
        return SettingsDiff.between(text(FILE, UTF_8), text(after, UTF_8)).lines();
    }

    /** Returns the keys that a node would get from a file, or nothing if its parser rejects the file. */
    private static Optional<Map<String, String>> effect(byte[] file) {
        ConfigurationKeys keys = new ConfigurationKeys();
        Problems problems = new Problems("file");
        new SectionDispatcher("file", problems).parse(file, new MainFileSections(keys, new LocalHostSystem()).top());
        return problems.isEmpty() ? Optional.of(new HashMap<>(keys.published())) : Optional.empty();
    }

    /** Deletes, repeats, swaps, moves or changes a few lines or whole sections. */
    private static String mutate(String file, Random random) {
        List<String> lines = new ArrayList<>(file.lines().toList());
        for (int left = 1 + random.nextInt(2); left > 0 && lines.size() > 2; left--) {
            int index = random.nextInt(lines.size());
            int other = random.nextInt(lines.size());
            String line = lines.get(index);
            int end = line.endsWith("{")
                    ? index + lines.subList(index, lines.size()).indexOf(line.replaceFirst("\\S.*", "}"))
                    : index;
            List<String> part = lines.subList(index, Math.max(index, end) + 1);
            List<String> copy = List.copyOf(part);
            switch (random.nextInt(6)) {
                case 0 -> part.clear();
                case 1 -> lines.addAll(other, copy);
                case 2 -> Collections.swap(lines, index, other);
                case 3 -> {
                    part.clear();
                    lines.addAll(Math.min(other, lines.size()), copy);
                }
                default -> lines.set(index, line.replaceFirst(":.*", ": " + VALUES.get(random.nextInt(VALUES.size()))));
            }
        }
        return String.join("\n", lines) + "\n";
    }

    @Test
    void filesWithDifferentEffectsNeverGiveAnEmptyPreview() throws IOException {
        int different = 0;
        for (int seed = 0; seed < Seeds.count(2000); seed++) {
            Random random = new Random(seed);
            Charset charset = random.nextInt(4) == 0 ? ISO_8859_1 : UTF_8;
            String before = random.nextBoolean() ? FILE : mutate(FILE, random);
            String after = mutate(before, random);
            Optional<Map<String, String>> old = effect(before.getBytes(charset));
            Optional<Map<String, String>> now = effect(after.getBytes(charset));
            if (old.isEmpty() || now.isEmpty() || old.equals(now)) {
                continue;
            }
            different++;
            SettingsDiff diff = SettingsDiff.between(text(before, charset), text(after, charset));
            String context = "seed " + seed + "\n" + before + "\n" + after + "\n" + diff;
            assertFalse(diff.lines().isEmpty(), context);
            // Beyond that, a value that is new to the file must be shown, unless it is a secret.
            now.get().forEach((key, value) -> {
                boolean isShown = diff.changes().stream()
                        .anyMatch(change -> change.after() != null
                                && (change.after().contains(value)
                                        || change.after().contains(SecretValues.HIDDEN)));
                assertTrue(isShown || before.contains(value) || key.startsWith("uidgid"), key + " in " + context);
            });
        }
        assertTrue(different > Seeds.count(500), "only " + different + " pairs had different effects");
    }

    @Test
    void valuesDifferExactlyIfANodeReadsThemDifferently() throws IOException {
        for (Charset charset : List.of(UTF_8, ISO_8859_1)) {
            for (String before : VALUES) {
                for (String after : VALUES) {
                    SettingsDiff diff = SettingsDiff.between(
                            text(FILE.replaceFirst("command: run", "command: " + before), charset),
                            text(FILE.replaceFirst("command: run", "command: " + after), charset));
                    boolean isSame = new String(before.getBytes(charset), UTF_8)
                            .equals(new String(after.getBytes(charset), UTF_8));
                    assertEquals(isSame ? List.of() : List.of("sam.application[web].command"), diff.names());
                }
            }
        }
    }

    @Test
    void namesTheApplicationTheNodeAndTheAddress() throws IOException {
        assertEquals(
                List.of("  - sam.application[web].singleton: yes"), lines(FILE.replaceFirst("singleton: yes", "")));
        assertEquals(
                List.of("  - nodelist.node[a].quorum_votes: 1", "  + nodelist.node[a].quorum_votes: 0"),
                lines(FILE.replaceFirst("quorum_votes: 1", "quorum_votes: 0")));
        assertEquals(
                List.of("  - maglev.floating.db.addr: 192.0.2.2", "  + maglev.floating.db.addr: 192.0.2.3"),
                lines(FILE.replace("192.0.2.2", "192.0.2.3")));
        assertEquals(
                List.of(
                        "  - sam.application[web].environment.MODE: ***",
                        "  + sam.application[web].environment.MODE: *** (the secret changes)"),
                lines(FILE.replaceFirst("MODE: run", "MODE: walk")));
    }

    @Test
    void ignoresCommentsLayoutAndTheKeysThatNodesMaintain() throws IOException {
        assertEquals(
                List.of(),
                lines("# New.\n"
                        + FILE.replace("    ", "\t")
                                .replace("totem {", "totem {\nconfig_version: 9\nkeyfile: /k")
                                .replace("\n", " \r\n\r\n")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            totem.token                        | 3000                                  | 3000
            satellites.secretfile              | /etc/secret                           | /etc/secret
            maglev.vip.web.key                 | source                                | source
            maglev.hash_key                    | 00ff                                  | ***
            maglev.check.web.send              | AUTH x                                | ***
            maglev.check.web.path              | /up?token=x&full=1                    | /up?token=***&full=1
            shop.db_password                   | x                                     | ***
            sam.application[a].enviroment.HOME | x                                     | ***
            sam.application[a.envoy.b].user    | nobody                                | nobody
            sam.application[a].health          | http://me:p@ss@host/up                | http://me:***@host/up
            sam.application[a].command         | run --password 'a b' --port 80        | run --password *** --port 80
            sam.application[a].command         | env PGPASSWORD=a&b run --api-key=x -v | env PGPASSWORD=*** run --api-key=*** -v
            sam.application[a].command         | run --keyfile /k --no-auth --key-dir d | run --keyfile /k --no-auth --key-dir d
            sam.application[a].java_options    | -Ddb.password=x -Xmx1g                | -Ddb.password=*** -Xmx1g
            sam.application[a].health          | mysqladmin -uroot -px -P3306 ping     | mysqladmin -uroot -p*** -P3306 ping
            sam.application[a].health          | mysql -Bpx -upeter                    | mysql -Bp*** -upeter
            sam.application[a].health          | mysql "-px y" db                      | mysql "-p***" db
            sam.application[a].health          | mysql -px\\ y db                      | mysql -p*** db
            sam.application[a].health          | curl -fsu admin:x http://db/          | curl -fsu admin:*** http://db/
            sam.application[a].health          | curl -uadmin:x http://db/             | curl -uadmin:*** http://db/
            sam.application[a].health          | redis-cli -u redis://x@db ping        | redis-cli -u redis://***@db ping
            sam.application[a].health          | redis-cli AUTH admin x                | redis-cli AUTH ***
            sam.application[a].health          | curl -u admin:x --user-agent=a:b      | curl -u admin:*** --user-agent=a:b
            sam.application[a].health          | http://me:a/b@db/                     | http://me:***@db/
            sam.application[a].health          | http://db:80/me@home                  | http://db:80/me@home
            sam.application[a].health          | keydb-cli -a x ping                   | keydb-cli -a *** ping
            sam.application[a].health          | sshpass -p x ssh -p 22 db             | sshpass -p *** ssh -p 22 db
            sam.application[a].health          | mongosh -u admin -p x                 | mongosh -u admin -p ***
            sam.application[a].health          | check_mysql -p x -P 3306              | check_mysql -p *** -P 3306
            sam.application[a].health          | ldapwhoami -x -w x                    | ldapwhoami -x -w ***
            sam.application[a].health          | redis-cli -p 6379 -a x ping           | redis-cli -p 6379 -a *** ping
            sam.application[a].command         | run -p80 -a all                       | run -p80 -a all
            maglev.command.auth                | curl -u me:x -H "Authorization: Bearer x" | curl -u me:*** -H "Authorization: Bearer ***"
            """)
    void hidesOnlySecrets(String name, String value, String shown) {
        assertEquals(shown, SecretValues.hide(name, value));
    }
}
