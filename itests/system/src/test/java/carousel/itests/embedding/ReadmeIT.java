package carousel.itests.embedding;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.ProgramRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the README's Java example as printed, on three machines with its addresses and paths. */
@Tag("long")
class ReadmeIT {
    private static final int TIMEOUT_SECONDS = 300;

    /** Each machine has its own network and /var/lib. Its arguments are the JDK's directory and the library. */
    private static final String MACHINES = """
            "$1/bin/javac" -J-XX:TieredStopAtLevel=1 -proc:none -cp "$2" Readme.java
            mount -t tmpfs none /run
            mkdir /run/etc
            cp -a /etc/. /run/etc
            mount --bind /run/etc /etc
            mkdir -p /etc/orders
            openssl rand -out /etc/orders/authkey 128
            ip link add switch up type bridge
            for n in 1 2 3; do
                mkdir disk$n
                ip netns add machine$n
                ip link add port$n up master switch type veth peer name eth0 netns machine$n
                ip -n machine$n address add 10.0.0.$n/24 dev eth0
                ip -n machine$n link set eth0 up
                ip -n machine$n link set lo up
            done
            : > invoices
            for expected in 3 6; do
                programs=
                for n in 1 2 3; do
                    ip netns exec machine$n sh -ec 'mount --bind "$0" /var/lib; exec "$@"' disk$n \\
                        "$1/bin/java" -XX:TieredStopAtLevel=1 -cp "$2:." Readme >> invoices &
                    programs="$programs $!"
                done
                while [ "$(wc -l < invoices)" -lt $expected ]; do
                    for program in $programs; do kill -0 $program; done
                    sleep 0.1
                done
                kill $programs
                wait
            done
            cat invoices
            """;

    @TempDir
    Path directory;

    @Test
    void numbersInvoicesOnAllMachinesAndAcrossARestart() throws Exception {
        assumeTrue("root".equals(System.getProperty("user.name")), "skipped: a network namespace needs root");
        Matcher example = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(Path.of("../../README.md")));
        assertTrue(example.find());
        Files.writeString(directory.resolve("Readme.java"), """
            import carousel.blocks.*;
            import carousel.embedded.*;
            import java.nio.file.*;

            public class Readme {
                static class Archive {
                    void write(long token, String invoice) {
                        System.out.println(invoice);
                    }
                }

                public static void main(String[] arguments) throws Exception {
                    Archive archive = new Archive();
                    %s
                }
            }
            """.formatted(example.group(1)));
        List<String> command = List.of(
                "unshare",
                "--net",
                "--pid",
                "--kill-child",
                "--mount-proc",
                "sh",
                "-ec",
                MACHINES,
                "-",
                System.getProperty("java.home"),
                System.getProperty("samples.jar"));

        ProgramRun run = ProgramRun.of(directory, command, TIMEOUT_SECONDS);

        assertEquals(0, run.status(), run.errors());
        assertEquals(
                IntStream.rangeClosed(1, 6)
                        .mapToObj(number -> "invoice " + number)
                        .toList(),
                run.output().lines().toList());
    }
}
