package carousel.service.maglev.internal.keepalived;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** In the texts of these tests, {@code ~} ends a line, and {@code DIR} is the test's directory. */
class ScriptReviewTest {
    private static final String STOPS = "#!/bin/sh~mysql -psecret || systemctl stop keepalived";

    @TempDir
    Path directory;

    private Path write(String name, String text) throws IOException {
        Path file = Files.writeString(
                directory.resolve(name), text.replace('~', '\n').replace("DIR", directory.toString()));
        assertTrue(file.toFile().setExecutable(true));
        return file;
    }

    /** Returns the notes about the scripts of a check with this command. Its directory may well be in /tmp. */
    private String notes(String command) throws IOException {
        return notesOfFile("vrrp_script s { script \"" + command
                + "\" }~ vrrp_instance a { virtual_ipaddress { 192.0.2.1 }~ track_script { s } }");
    }

    private String notesOfFile(String content) throws IOException {
        return ImportProgram.translate(List.of(write("keepalived.conf", content))).notes().stream()
                .filter(note -> !note.equals(VrrpTranslator.ONE_FILE) && !note.contains("PrivateTmp"))
                .map(note -> note.replace(directory.toString(), "DIR"))
                .collect(Collectors.joining("\n"));
    }

    private static void assertContains(String expected, String notes) {
        assertTrue(notes.contains(expected), notes);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '!', quoteCharacter = '^', textBlock = """
            user=keepalived ~ /etc/init.d/keepalived stop          ! {STOPS_KEEPALIVED=2}
            true ~ pkill -9 keepalive                              ! {STOPS_KEEPALIVED=2}
            echo down; docker stop lb-keepalived-1                 ! {STOPS_KEEPALIVED=1}
            kill $(cat /run/keepalived/keepalived.pid)             ! {STOPS_KEEPALIVED=1}
            ps ax | grep [k]eepalived | cut -c1-7 | xargs kill     ! {STOPS_KEEPALIVED=1}
            unit=keepalived.service ~ systemctl stop $unit         ! {STOPS_KEEPALIVED=1}
            kill -TERM $PPID                                       ! {STOPS_KEEPALIVED=1}
            run(["systemctl", "stop", "keepalived"])               ! {STOPS_KEEPALIVED=1}
            pidof keepalived                                       ! {NAMES_KEEPALIVED=1}
            mysqladmin -S/tmp/mysql.sock ping                      ! {USES_TMP=1}
            echo $3 >/var/tmp/state                                ! {USES_TMP=1}
            log="/etc/keepalived/log" ~ date >> "${log}"           ! {WRITES_SYSTEM_FILES=2}
            cp /srv/primary.cfg /etc/haproxy/haproxy.cfg && true   ! {WRITES_SYSTEM_FILES=1}
            drbdadm primary r0                                     ! {NEEDS_PRIVILEGES=1}
            ^# killall keepalived ~ true # stop keepalived^        ! {}
            logger -t keepalived down; systemctl stop haproxy      ! {}
            cd /etc/keepalived; date > /var/log/keepalived-a.log   ! {}
            cp /etc/hosts /opt/tmp/hosts; ls /tmpfs; mount | wc    ! {}
            """)
    void findsWhatBehavesDifferently(String script, String expected) {
        assertEquals(
                expected, new ScriptText(script.replace('~', '\n')).findings().toString());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DIR/check",
                "bash -e DIR/check 80",
                "/usr/bin/timeout 5 DIR/check",
                "sh -c 'true && DIR/check'",
                "DIR/caller"
            })
    void namesTheScriptAndTheLineWithoutItsContent(String command) throws IOException {
        write("check", STOPS);
        write("caller", "base=DIR ~ . $base/check");

        String notes = notes(command);

        assertContains("keepalived.conf:1: script: The script DIR/check (line 2) seems to stop keepalived", notes);
        assertFalse(notes.contains("secret") || notes.contains("cannot be read"), notes);
    }

    @Test
    void followsScriptsInTheSameDirectoryAndRunsNone() throws IOException {
        write("first.sh", "touch DIR/ran ~ $(dirname $0)/second.sh");
        write("second.sh", "./first.sh; $HERE/third.sh; ./absent.sh");
        write("third.sh", STOPS);

        String notes = notes("DIR/first.sh");

        assertContains("DIR/third.sh (line 2) seems to stop keepalived", notes);
        assertContains("absent.sh cannot be read", notes);
        assertFalse(Files.exists(directory.resolve("ran")));
    }

    @Test
    void reviewsInlineCommandsNotifyCommandsAndCheckers() throws IOException {
        write("check", STOPS);
        write("with space", STOPS);

        assertContains("The command seems to stop keepalived", notes("sh -c 'pidof nginx || killall keepalived'"));
        assertTrue(notes("sh 'DIR/with space'").matches(".*DIR/with space \\(line 2\\) seems to stop.*"));
        assertContains(
                "notify_fault: The script DIR/check (line 2)",
                notesOfFile("vrrp_instance a { notify_fault DIR/check nobody }"));
        assertContains(
                "misc_path: The script DIR/check (line 2)",
                notesOfFile(
                        "virtual_server 192.0.2.1 80 { real_server 10.0.0.1 { MISC_CHECK { misc_path DIR/check }}}"));
        assertEquals("", notes("/bin/true"));
        assertEquals("", notes("timeout 1 bash -c ': </dev/tcp/127.0.0.1/80'"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"ISO-8859-1", "GBK", "UTF-16"})
    void reportsAScriptThatIsNotUtf8(String charset) throws IOException {
        Files.writeString(directory.resolve("check"), "# é\r\nkillall keepalived\r\n", Charset.forName(charset));

        assertContains("DIR/check cannot be read: it is not UTF-8 text", notes("DIR/check"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            DIR/absent       | No such file or directory
            sh DIR/absent    | No such file or directory
            timeout 2 DIR/no | No such file or directory
            env DIR/binary   | it is a binary
            absent-program   | it is not on the search path
            DIR              | it is not a regular file
            sh DIR/fifo      | it is not a regular file
            /dev/zero        | it is not a regular file
            /proc/self/maps  | it is empty
            DIR/binary       | it is a binary
            DIR/zeros        | it is not UTF-8 text
            DIR/large        | it has more than 262144 bytes
            """)
    void listsWhatCannotBeRead(String command, String reason) throws Exception {
        assertEquals(
                0, new ProcessBuilder("mkfifo", directory + "/fifo").start().waitFor());
        Files.copy(Path.of("/bin/true"), directory.resolve("binary"));
        write("zeros", "a\0b");
        write("large", "x".repeat(ScriptReview.MAX_SCRIPT_BYTES + 1));

        assertContains("cannot be read: " + reason, notes(command));
    }

    @Test
    void readsAScriptOfTheLargestSizeToItsEnd() throws IOException {
        String end = "; killall keepalived";
        write("check", "rm sed -i cp ".repeat(30_000).substring(0, ScriptReview.MAX_SCRIPT_BYTES - end.length()) + end);

        assertContains("seems to stop keepalived", notes("DIR/check"));
    }

    @Test
    void reportsItsLimitOnTheNumberOfScripts() throws IOException {
        write(
                "check",
                IntStream.range(0, ScriptReview.MAX_SCRIPTS)
                        .mapToObj(i -> i + ".sh")
                        .collect(Collectors.joining("~")));

        assertContains("Only the first 200 scripts", notes("DIR/check"));
    }
}
