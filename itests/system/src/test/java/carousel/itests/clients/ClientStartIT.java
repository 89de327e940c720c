package carousel.itests.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.CorosyncCluster;
import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.SingleNodeCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node reports ready only when it can serve C clients, or has been configured not to. */
class ClientStartIT {
    /** Runs in private namespaces. Its arguments are the distribution and the commands that prepare the host. */
    private static final String SCRIPT = """
            set -e
            ip link set lo up
            ip address add 10.77.0.1/32 dev lo
            ip address add 10.77.0.2/32 dev lo
            mount -t tmpfs tmpfs /dev/shm
            mount -t tmpfs -o mode=1777 tmpfs /run
            mkdir /run/home
            mount --bind "$1" /run/home
            sed s/127.0.0.1/10.77.0.1/ corosync.conf > /run/one.conf
            sed s/127.0.0.1/10.77.0.2/ corosync.conf > /run/other.conf
            cd /run
            as=
            start() {
                $as mkdir "/run/$1" "/run/$1/state"
                $as home/bin/carousel-node --node one -c "/run/$1.conf" --state "/run/$1/state" > "$1.log" 2>&1 &
                until [ -e "$1/state/ready" ] || ! kill -0 $! 2> /dev/null; do sleep 0.1; done
            }
            eval "$2"
            start one
            cat one.log
            [ -e one/state/ready ] || wait $!
            echo "The node is ready."
            corosync-quorumtool -s || true
            """;

    @TempDir
    Path directory;

    @BeforeEach
    void configure() throws Exception {
        Optional<String> missing = CorosyncCluster.missing();
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        SingleNodeCluster.configure(directory, "system {\n\tsched_rr: no\n}\n");
    }

    private ProgramRun startAfter(String preparation) throws Exception {
        Path script = Files.writeString(directory.resolve("script"), "cd '" + directory + "'\n" + SCRIPT);
        return ProgramRun.of(
                directory,
                List.of(
                        "unshare",
                        "-m",
                        "-n",
                        "-p",
                        "--fork",
                        "--kill-child",
                        "--mount-proc",
                        "bash",
                        script.toString(),
                        System.getProperty("standard.dir"),
                        preparation));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            mount -t tmpfs -o size=1m tmpfs /dev/shm                  | /dev/shm cannot hold
            export CAROUSEL_OPTS=-Dio.netty.transport.noNative=true   | epoll library is not available
            export CAROUSEL_OPTS=-Djna.boot.library.name=none\\ -Djna.nounpack=true | cannot load JNA
            start other                                               | Is another cluster engine running?
            """)
    void failsTheStartAndNamesTheCause(String preparation, String cause) throws Exception {
        ProgramRun run = startAfter(preparation);
        assertEquals(20, run.status(), run::toString);
        assertTrue(
                run.output().lines().anyMatch(line -> line.contains("The node cannot start") && line.contains(cause)),
                run::toString);
        assertFalse(run.output().contains("A new membership"), run::toString);
    }

    @Test
    void startsWithoutSharedMemoryWhenTheServerIsDisabled() throws Exception {
        ProgramRun run =
                startAfter("mount -t tmpfs -o ro tmpfs /dev/shm; export CAROUSEL_OPTS=-Dcarousel.ipc.server=false");
        assertTrue(run.output().contains("The node is ready."), run::toString);
        assertFalse(run.output().contains("Quorate:"), run::toString);
    }

    @Test
    void rootConnectsToANodeOfAnotherUser() throws Exception {
        ProgramRun run = startAfter("as='setpriv --reuid 4711 --regid 4711 --clear-groups'");
        assertTrue(run.output().matches("(?s).*Quorate: +Yes.*"), run::toString);
    }
}
