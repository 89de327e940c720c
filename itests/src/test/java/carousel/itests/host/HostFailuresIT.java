package carousel.itests.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.CorosyncCluster;
import carousel.itests.fixture.ProgramRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node on a hardened, minimal or full host. Each test is a shell script with its own mounts, network and processes. */
@Timeout(200)
class HostFailuresIT {
    /** Copies everything that the node needs to /run/host, so that a test can mount over any other directory. */
    private static final String PROLOGUE = """
            set -e
            ip link set lo up
            mount -t tmpfs -o mode=755 tmpfs /run
            mount -t tmpfs tmpfs /dev/shm
            mkdir -p /run/host/home /run/host/state /run/host/logs
            mount --bind "$DISTRIBUTION" /run/host/home
            mount -o remount,bind,ro /run/host/home
            cd /run/host
            cat > corosync.conf << END
            totem {
                version: 2
                cluster_name: host
            }
            nodelist {
                node {
                    name: one
                    nodeid: 1
                    ring0_addr: 127.0.0.1
                }
            }
            system {
                sched_rr: no
            }
            END
            trap 'cat out >&2' EXIT
            launch() {
                exec "$@" home/bin/carousel-node -c corosync.conf --node one --state state >> out 2>&1
            }
            start() {
                launch "$@" &
                node=$!
                until [ "$(cat state/ready 2> /dev/null)" = $node ]; do
                    kill -0 $node
                    sleep 0.1
                done
            }
            stop() {
                kill $node
                wait $node
            }
            """;

    @TempDir
    Path directory;

    @BeforeEach
    void requireTools() throws IOException, InterruptedException {
        Optional<String> missing = CorosyncCluster.missing();
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
    }

    private ProgramRun run(String script) throws IOException, InterruptedException {
        Path file = Files.writeString(directory.resolve("script"), PROLOGUE + script);
        ProgramRun run = ProgramRun.of(
                directory,
                List.of(
                        "env",
                        "DISTRIBUTION=" + System.getProperty("standard.dir"),
                        "JAVA_HOME=" + System.getProperty("java.home"),
                        "unshare",
                        "--mount",
                        "--net",
                        "--pid",
                        "--fork",
                        "--kill-child",
                        "--mount-proc",
                        "sh",
                        file.toString()),
                180);
        assertEquals(0, run.status(), run::toString);
        return run;
    }

    private static void assertPrints(ProgramRun run, String... texts) {
        for (String text : texts) {
            assertTrue(run.output().contains(text), () -> text + " is missing in " + run);
        }
    }

    @Test
    void servesClientsWithNoexecDirectoriesNoLocaleAndAnotherCollector() throws Exception {
        ProgramRun run = run("""
                mount -t tmpfs -o noexec tmpfs /tmp
                mount -t tmpfs -o noexec tmpfs state
                printf 'logging {\\n to_logfile: yes\\n logfile: /run/host/logs/gr\\303\\274n\\n}\\n' >> corosync.conf
                unset LC_ALL LC_CTYPE
                export LANG=xx_XX.UTF-8 JAVA_TOOL_OPTIONS=-XX:+UseParallelGC
                start
                ls logs
                home/bin/carousel cmapctl --state state -s name str "$(ls logs)"
                corosync-cmapctl -g name
                home/bin/carousel-shell --state state -e providers > /dev/null # starts the zstd provider
                grep -o 'netty_transport_native_epoll\\|/jna[0-9]\\|libzstd-jni' /proc/$node/maps
                tr '\\0' '\\n' < /proc/$node/environ | grep ^CAROUSEL_CHANGED_ENV
                home/bin/carousel console --state state 2>&1 || echo "status $?"
                stop
                """);
        assertPrints(run, "name (str) = gr\u00fcn", "netty_transport_native_epoll", "/jna", "libzstd-jni");
        assertPrints(run, "CAROUSEL_CHANGED_ENV=LC_ALL", "part of the distribution \"full\"", "status 127");
        assertTrue(run.errors().contains("/tmp is mounted noexec"), run::toString);
    }

    @Test
    void servesClientsAsAUserWithoutAnAccountAndWithAReadOnlyTmp() throws Exception {
        ProgramRun run = run("""
                mount -t tmpfs -o ro tmpfs /tmp
                chown 4711 state
                printf 'uidgid {\\n uid: 4711\\n}\\n' >> corosync.conf
                user='setpriv --reuid 4711 --regid 4711 --clear-groups'
                start $user
                $user corosync-cmapctl -g totem.cluster_name
                stop
                """);
        assertPrints(run, "totem.cluster_name (str) = host");
        assertFalse(run.errors().contains("stalled disk"), run::toString);
    }

    @Test
    void restartsOnAFullDiskAndLeavesNothingInMemory() throws Exception {
        ProgramRun run = run("""
                mount -t tmpfs -o size=64k tmpfs state
                printf '\\144\\0\\0\\0\\0\\0\\0\\0' > state/ringid_1
                fill() {
                    cat /dev/zero >> state/filler 2> /dev/null || true
                }
                fill
                start
                kill -KILL $node
                wait $node || true
                fill
                start
                [ "$(cat state/pid)" = $node ]
                corosync-cmapctl -g totem.cluster_name
                home/bin/carousel status --state state
                stop
                echo "left: [$(ls /dev/shm)]"
                """);
        assertPrints(run, "totem.cluster_name (str) = host", "OPERATIONAL", "left: []");
        assertTrue(run.errors().contains("A new membership (1.69)"), run::toString);
        assertTrue(run.errors().contains("A new membership (1.1fe)"), run::toString);
        assertTrue(run.errors().contains("is not writable: No space left on device"), run::toString);
    }
}
