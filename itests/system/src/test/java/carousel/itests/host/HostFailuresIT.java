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
import org.junit.jupiter.api.io.TempDir;

/** A node on a hardened, minimal or full host. Each test is a shell script with its own mounts, network and processes. */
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
            await() {
                until "$@"; do
                    kill -0 $node
                    sleep 0.1
                done
            }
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
                        "FULL=" + System.getProperty("full.dir"),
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

    /** The old files are overwritten or removed, so that the node would fail if it loaded any of them later. */
    @Test
    void keepsWorkingAfterItsJdkAndItsDistributionWereReplaced() throws Exception {
        ProgramRun run = run("""
                mkdir jdk
                cp -a "$JAVA_HOME/bin" "$JAVA_HOME/conf" "$JAVA_HOME/lib" "$JAVA_HOME/release" jdk
                mount -t tmpfs tmpfs home
                (cd "$FULL" && cp -a bin bundles defaults deploy etc lib /run/host/home)
                printf 'logging {\\n to_syslog: no\\n}\\n' >> corosync.conf
                printf 'sam {\\n application {\\n name: shop\\n command: sleep 1001\\n }\\n}\\n' >> corosync.conf
                # An administrator's copy of the options of release 0.3.0, and heap sizes for other programs.
                (cat home/defaults/jvm.options; echo -XX:MaxMetaspaceSize=64m) > home/etc/jvm.options
                export JAVA_TOOL_OPTIONS='-Xms512m -Dkept=1 -Xmx2g' JDK_JAVA_OPTIONS=-XX:MinHeapSize=1g _JAVA_OPTIONS=-Xms1g
                start env JAVA_HOME=/run/host/jdk
                echo "metaspace limits: $(grep -c MaxMetaspaceSize /proc/$node/cmdline)"
                await pgrep -xf 'sleep 1001'
                before=$(pgrep -xf 'sleep 1001')

                echo broken > jdk/lib/jspawnhelper
                for file in jdk/lib/*.so jdk/lib/modules jdk/lib/tzdb.dat home/lib/*.jar home/bundles/*.jar; do
                    rm "$file"
                    echo broken > "$file"
                done
                rm -r jdk/conf

                kill $before
                is_restarted() {
                    pgrep -xf 'sleep 1001' | grep -vx $before > restarted
                }
                await is_restarted
                tr '\\0' '\\n' < /proc/$(cat restarted)/environ | grep JAVA_.*OPTIONS
                "$FULL/bin/carousel-shell" --state state -e 'providers; bundle:refresh carousel.service.cpg'
                corosync-cfgtool -R
                "$FULL/bin/carousel" doctor --state state || echo "doctor: $?"
                curl -s 127.0.0.1:9666/metrics | grep restart_needed
                stop
                """);
        assertPrints(run, "metaspace limits: 0", "JAVA_TOOL_OPTIONS=-Xms512m -Dkept=1 -Xmx2g", "_JAVA_OPTIONS=-Xms1g");
        assertPrints(run, "zstd", "sctp", "its JDK was updated", "Carousel was updated", "restart_needed");
        assertTrue(run.errors().contains("The node needs a restart, because its JDK"), run::toString);
        assertFalse(run.errors().contains(" error "), run::toString);
        assertFalse(run.errors().contains("stalled disk"), run::toString);
    }

    /** The limit of processes applies to one user, so the clients, which run as root, are not affected. */
    @Test
    void servesRequestsAtItsTaskLimitAndExitsWithoutANewThread() throws Exception {
        ProgramRun run = run("""
                mount --bind "$FULL" home
                chown 4712 state
                printf 'quorum {\\n provider: corosync_votequorum\\n}\\n' >> corosync.conf
                user='setpriv --reuid 4712 --regid 4712 --clear-groups'
                start $user
                is_ready() {
                    curl -sf -m 20 -o /dev/null 127.0.0.1:9666/-/ready
                }
                await is_ready
                await curl -sf -m 20 -o /dev/null 127.0.0.1:9665/
                usual=$($user prlimit --pid $node --nproc --noheadings --output SOFT | tr -d ' ')

                $user prlimit --pid $node --nproc=1:
                sed -i 's/cluster_name: host/&\\n token: 4321/' corosync.conf
                corosync-cfgtool -R &
                reload=$!
                home/bin/carousel status --state state || echo "status failed during the shortage"
                corosync-quorumtool -s | grep Quorate
                corosync-cpgtool
                curl -s -m 1 -o /dev/null 127.0.0.1:9665/ || true
                is_ready
                $user prlimit --pid $node --nproc=$usual:

                wait $reload
                is_reloaded() {
                    corosync-cmapctl -g runtime.config.totem.token | grep 4321
                }
                await is_reloaded
                home/bin/carousel status --state state
                await curl -sf -m 20 -o /dev/null 127.0.0.1:9665/
                curl -s 127.0.0.1:9666/metrics | grep thread_shortage

                $user prlimit --pid $node --nproc=1:
                corosync-cfgtool -k 1 || true # the node may exit before it responds
                wait $node || echo "exit status $?"
                [ ! -e state/ready ]
                """);
        assertPrints(run, "status failed during the shortage", "Yes", "OPERATIONAL");
        assertPrints(run, "exit status 255");
        assertFalse(run.errors().contains("fatal error"), run::toString);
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
