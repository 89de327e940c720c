package carousel.service.sam.internal.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.service.sam.internal.disk.DiskProbe.State;
import carousel.service.sam.internal.disk.ProbeResponse;
import carousel.service.sam.internal.host.ScriptHost.Bug;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the clocks and exit statuses of the scripts that start and guard an instance. The uptime is 1008 ticks. */
class InstanceScriptsTest {
    private static final String STOPPING_WITHOUT_JOB =
            "ActiveState=deactivating\nSubState=stop-sigterm\nKillSignal=18\nControlGroup=/part\nMainPID=7\n";
    private static final String RUN = "unit run ./db part";
    private static final String START = "systemctl restart -- part";

    @TempDir
    Path directory;

    private static void guarded(ScriptHost host) throws IOException {
        host.define("CAROUSEL_SAM_GUARD=db/5 CAROUSEL_SAM_FENCING_TOKEN=4711");
        host.write("proc/5/exe", "");
        host.write("proc/5/cgroup", "0::/carousel-guard-db.scope\n");
        host.write("systemd/part", "ActiveState=active\n");
        host.write("systemd/part.stopped", "ActiveState=inactive\n");
    }

    private static void assertStartsNothing(ScriptHost host) throws Exception {
        assertNotEquals(0, host.run(RUN));
        assertFalse(host.hasCalled(START));
    }

    private static void assertProbe(State expected, ScriptHost host, String role, String mountPoint) throws Exception {
        host.write("device", "");
        host.run("disk lock", role, "device", mountPoint);
        assertEquals(expected, ProbeResponse.parse(host.output()).reading(false).state());
    }

    @Test
    void failedStartFailsTheInstance() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    guarded(host);
                    host.write("systemd/restart.fails", "");
                    assertEquals(64, host.run(RUN));
                    assertEquals("CAROUSEL_SAM_FENCING_TOKEN=4711\n", host.read("part.env"));
                },
                new Bug("unit", "wait $requester", "true"),
                new Bug("unit", "[ \"$1\" = success ]", "true"),
                new Bug("unit", "${CAROUSEL_SAM_FENCING_TOKEN:-0}", "0"));
    }

    @Test
    void crashFailsTheInstanceWhileSystemdStillWaitsForTheNodesSignals() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    guarded(host);
                    host.write(
                            "systemd/part",
                            "ActiveState=deactivating\nSubState=stop-sigterm\nKillSignal=18\nResult=signal\n");
                    assertEquals(64, host.run(RUN));
                },
                new Bug("unit", "&& awaits_signal", "&& false"));
    }

    @Test
    void unitWhoseRuntimeHasExpiredGetsItsSignalAndItsTimeToStop() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    guarded(host);
                    host.write("systemd/part", STOPPING_WITHOUT_JOB + "Result=timeout\n");
                    host.write("sys/fs/cgroup/part/cgroup.procs", "7\n");
                    host.define("perl() { echo \"perl $*\" >> calls; }; trap wait EXIT");
                    assertEquals(99, host.run(RUN));
                    assertTrue(host.hasCalled("perl ./.stop-order.pl TERM 7"));
                },
                new Bug("unit", " && [ \"$result\" != timeout ]", ""));
    }

    @Test
    void serverThatStopsByItselfGetsNoSecondSignal() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    guarded(host);
                    host.write("systemd/part", STOPPING_WITHOUT_JOB + "Result=success\n");
                    host.write("sys/fs/cgroup/part/cgroup.procs", "7\n");
                    host.define("perl() { echo \"perl $*\" >> calls; }; trap wait EXIT");
                    assertEquals(99, host.run(RUN));
                    assertFalse(host.read("calls").contains("stop-order"));
                },
                new Bug("unit", " && ! is_stopping_by_itself", ""),
                new Bug("signals", "is_stopping_by_itself || ", ""));
    }

    @ParameterizedTest
    @CsvSource({"SIGKILL, systemd part", "SIGABRT, ''"})
    void recordsAKillInARestartOnce(String signal, String kills) throws Exception {
        ScriptHost.verify(directory, host -> {
            guarded(host);
            host.write("systemd/part", "ActiveState=active\nInvocationID=first\n");
            host.define("""
                    sleep() {
                        [ "$1" = 1 ] || return 0
                        [ "$seconds" -lt 5 ] || exit 99
                        printf 'ActiveState=active\\nInvocationID=second\\n' > systemd/part
                    }
                    journalctl() { case $* in *=first) echo 'Killing process 7 (db) with signal %s.' ;; esac; }
                    """.formatted(signal));
            assertEquals(99, host.run(RUN));
            assertEquals(kills, host.read("db.kills").strip());
        });
    }

    @ParameterizedTest
    @CsvSource({"control-group, 15, KillSignal=SIGCONT", "mixed, 15, KillMode=control-group", "process, 18,"})
    void takesOverTheSignalsBeforeTheStart(String killMode, int signal, @Nullable String lastLine) throws Exception {
        ScriptHost.verify(directory, host -> {
            guarded(host);
            host.write("systemd/part", "ActiveState=active\nKillMode=" + killMode + "\nKillSignal=" + signal + "\n");
            host.write("systemd/restart.fails", "");
            host.run(RUN);
            assertEquals(lastLine != null, host.read("calls").contains("systemctl daemon-reload\n" + START));
            String dropIn = host.read("run/systemd/system/part.d/zz-carousel-stop.conf");
            assertEquals(
                    lastLine, dropIn.lines().reduce((earlier, last) -> last).orElse(null));
        });
    }

    /** The command is what happens while the script waits for the lock of the reload. */
    @ParameterizedTest
    @CsvSource({"rm .reload-wanted, false", "mv .reload-wanted .reload-begun, true", "true, true", "false, true"})
    void skipsTheReloadOnlyIfAnotherApplicationHasCompletedIt(String command, boolean reloads) throws Exception {
        ScriptHost.verify(directory, host -> {
            guarded(host);
            host.write("systemd/part", "ActiveState=active\nKillMode=control-group\nKillSignal=15\n");
            host.write("systemd/restart.fails", "");
            host.define("flock() { [ \"$1\" != --wait ] || " + command + "; }");
            host.run(RUN);
            assertTrue(host.hasCalled(START));
            assertEquals(reloads, host.read("calls").contains("systemctl daemon-reload\n" + START));
        });
    }

    @ParameterizedTest
    @CsvSource({"success, 0, new, 0", "exit-code, 0, new, 64", "success, 1, new, 64", "success, 0, '', 64"})
    void onlyAStopThatCancelsTheStartIsPlanned(String result, int restarts, String invocation, int status)
            throws Exception {
        ScriptHost.verify(directory, host -> {
            guarded(host);
            host.write("later", "Result=%s\nNRestarts=%d\nInvocationID=%s\n".formatted(result, restarts, invocation));
            host.define("""
                    systemctl() {
                        [ "$1" != restart ] || { mv later systemd/part; return 1; }
                        [ "$1" != show ] || cat systemd/part
                    }""");
            assertEquals(status, host.run(RUN));
        });
    }

    @Test
    void stopThatCancelsTheStartGetsItsSignalWithoutWaitingForARelease() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    guarded(host);
                    String stopped = "Result=success\nInvocationID=new\nKillSignal=18\n";
                    host.write("stopping", stopped + "Job=5\nSubState=stop-sigterm\nControlGroup=/part\n");
                    host.write("stopped", stopped);
                    host.write("sys/fs/cgroup/part/cgroup.procs", "7\n");
                    host.define("""
                            systemctl() {
                                [ "$1" != restart ] || { mv stopping systemd/part; return 1; }
                                [ "$1" != show ] || cat systemd/part
                                [ "$1" != cat ] || cp stopped systemd/part
                            }
                            perl() { echo "perl $*" >> calls; }
                            trap wait EXIT""");
                    assertEquals(0, host.run(RUN));
                    assertTrue(host.hasCalled("perl ./.stop-order.pl TERM 7"));
                },
                new Bug("unit", "while [ -n \"$job\" ] &&", "while false &&"));
    }

    @Test
    void startsNothingWithoutARecordForTheGuard() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    guarded(host);
                    host.define("mv() { false; }");
                    assertStartsNothing(host);
                },
                new Bug("unit", "write_parts || exit $NOT_RECORDED_STATUS", "write_parts"));
    }

    @Test
    void startsNothingWithoutTheReservation() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    guarded(host);
                    host.define("CAROUSEL_SAM_RESERVE=sdb; systemd_run() { echo no support > db.unreserved; }");
                    assertEquals(63, host.run(RUN));
                    assertFalse(host.hasCalled(START));
                    assertEquals("service part\nreservation carousel-reservation-db.service\n", host.read("db.parts"));
                },
                new Bug("unit", "|| reserve_disks", ""));
    }

    @Test
    void activeVolumeIsReloadedBeforeAnythingStarts() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    guarded(host);
                    host.define("CAROUSEL_SAM_VOLUMES=/dev/mapper/shop-data");
                    host.define("systemd_run() { shift 4; echo \"$*\" >> calls; return 1; }");
                    assertEquals(62, host.run(RUN));
                    assertTrue(host.hasCalled("lvm lvchange --refresh /dev/mapper/shop-data"));
                    assertFalse(host.hasCalled(START));
                },
                new Bug("unit", "|| exit $NOT_RELOADED_STATUS", ""),
                new Bug("unit", "    reload_volumes\n", ""));
    }

    @Test
    void startThatAReexecutionInterruptsIsRepeated() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    guarded(host);
                    host.define("""
                            systemctl() {
                                [ "$1" = restart ] || { echo ActiveState=active; return; }
                                echo restart >> calls
                                [ ! -e run/systemd/private ] || return 0
                                mkdir -p run/systemd/private
                                return 1
                            }""");
                    assertEquals(99, host.run(RUN));
                    assertEquals("restart\nrestart\n", host.read("calls"));
                },
                new Bug("evidence", "!= \"$socket\" ] || return 1", "] && return 1"));
    }

    @Test
    void secondStartWithTheSameTokenKeepsTheRunningPartsAndTheReservation() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    guarded(host);
                    host.write("part.env", "CAROUSEL_SAM_FENCING_TOKEN=4711\n");
                    host.write("db.reserved", "1\n");
                    host.write("systemd/carousel-reservation-db.service", "5\n");
                    host.define("CAROUSEL_SAM_RESERVE=sdb; systemd_run() { echo again > db.unreserved; }");
                    assertEquals(99, host.run(RUN));
                    assertTrue(host.hasCalled("systemctl start -- part"));

                    host.write("part.env", "CAROUSEL_SAM_FENCING_TOKEN=471\n");
                    assertEquals(63, host.run(RUN));
                },
                new Bug("unit", "|| is_resumed=yes", ""),
                new Bug("unit", "\"CAROUSEL_SAM_FENCING_TOKEN=$token\" \"$", "'CAROUSEL.*' \"$"));
    }

    @Test
    void startsNothingWithoutTheLock() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    guarded(host);
                    host.define("flock() { false; }");
                    assertStartsNothing(host);
                },
                new Bug("unit", "flock 9 || exit 1", "flock 9"));
    }

    @Test
    void startsNothingWithoutTheFileOfTheToken() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    guarded(host);
                    Files.createDirectory(host.path("part.env"));
                    assertStartsNothing(host);
                },
                new Bug("unit", ".env\" || exit $NOT_RECORDED_STATUS", ".env\""));
    }

    @Test
    void startsNothingWhileTheGuardWouldDieWithTheNode() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    guarded(host);
                    host.write("proc/5/cgroup", "0::/corosync.service\n");
                    assertStartsNothing(host);
                },
                new Bug("unit", "until grep", "until true"));
    }

    @Test
    void unitsDoNotOutliveTheGuard() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    guarded(host);
                    Files.delete(host.path("proc/5/exe"));
                    assertEquals(1, host.run(RUN));
                    assertTrue(host.hasCalled("systemctl kill --signal=KILL -- part"));
                },
                new Bug("unit", "sleep 1\n        require_guard", "sleep 1"));
    }

    @Test
    void commandDoesNotRunOutsideItsCgroup() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    assertEquals(126, host.run("start  missing true"));
                },
                new Bug("start", " || exit 126", ""));
    }

    @Test
    void guardSleepsUntilTheEndOfTheLease() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    host.define("sleep() { echo \"sleep $1\" >> calls; }");
                    host.write("proc/self/stat", "9 (sh)\n");
                    host.write("proc/self/fd/3", "");
                    host.run("guard db", "permit 4711 TERM", "group 77", "lease 1131 1321", "end");
                    assertTrue(host.hasCalled("sleep 1.23"));
                    assertEquals("tick 9\n", host.read("proc/self/fd/3"));
                    assertEquals("", host.output());
                },
                new Bug("guard", "ticks / 100", "ticks / 10"),
                new Bug("guard", "wake_at \"$lease_end\"", "wake_at \"$kill_time\""),
                new Bug("guard", "echo \"tick $self\"", "true"));
    }

    @Test
    void guardReadsTheClockWhenItWakesAndThenKills() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    host.define("sleep() { :; }; wait() { echo 13.21 0 > proc/uptime; }");
                    host.run("guard db", "permit 4711 TERM", "group 77", "lease 1131 1321", "tick 9", "end");
                    assertEquals("4711", host.output());
                    assertTrue(host.hasCalled("kill -s KILL -- -77"));
                },
                new Bug("guard", "read -r now _ < /proc/uptime", "now=10.08"),
                new Bug("guard", "wake_time=\n            check_lease", "wake_time="),
                new Bug("guard", "killed\n        end_all", "killed"));
    }

    @Test
    void renewalAfterTheEndOfTheLeaseDoesNotPostponeTheKill() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    host.define("sleep() { echo \"sleep $1\" >> calls; }; wait() { echo 12.00 0 > proc/uptime; }");
                    host.run(
                            "guard db",
                            "permit 1 TERM",
                            "group 77",
                            "lease 1008 1198",
                            "lease 5000 5190",
                            "tick 9",
                            "end");
                    assertTrue(host.hasCalled("sleep 1.90"));
                    assertTrue(host.hasCalled("kill -s KILL -- -77"));
                },
                new Bug("guard", "if [ $phase = valid ]; then", "if true; then"),
                new Bug("guard", "ended) wake_at", "ended) true"));
    }

    @Test
    void guardKillsEverythingAndReleasesTheUnitsWhenTheNodeIsGone() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    guarded(host);
                    host.write("db.parts", "service part\n");
                    host.write("sys/fs/cgroup/system.slice/part/cgroup.kill", "");
                    host.write("killed", "");
                    host.define("mkdir cgroup$$; ln -s ../killed cgroup$$/cgroup.kill");
                    host.define("mkdir proc/88; printf %s CAROUSEL_SAM_GUARD=db$$ > proc/88/environ");
                    host.run("guard db cgroup ./db");
                    assertEquals("1\n", host.read("killed"));
                    assertEquals("1\n", host.read("sys/fs/cgroup/system.slice/part/cgroup.kill"));
                    assertTrue(host.hasCalled("kill -s KILL 88"));
                    assertFalse(Files.exists(host.path("db.parts")));
                },
                new Bug("guard", "[ \"$word\" != end ]", "false"),
                new Bug("guard", "echo 1 > \"$cgroup/cgroup.kill\"", ""),
                new Bug("guard", "kill -s KILL \"${process%/environ}\"", ""),
                new Bug("guard", "release_for_guard &", "true &"),
                new Bug("parts", "echo 1 > \"$file\"", "true"));
    }

    @Test
    void guardKillsServicesWithoutWaitingForTheLockOfTheInstance() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    guarded(host);
                    host.write("db.parts", "service part\n");
                    host.define("flock() { false; }");
                    host.run("guard db  ./db");
                    assertTrue(host.hasCalled("systemctl kill --signal=KILL -- part"));
                },
                new Bug("guard", "|| kill_services", ""));
    }

    @Test
    void guardThatMustExitKillsTheInstance() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    host.define("wait() { exit 2; }");
                    host.run("guard db", "group 77", "tick 9");
                    assertTrue(host.hasCalled("kill -s KILL -- -77"));
                },
                new Bug("guard", "trap 'end_all 2> /dev/null' EXIT", ""));
    }

    @Test
    void fileSystemThatHasShutDownIsNoticedOnAReadableDevice() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    host.define("dd() { echo 1+0 records in; }");
                    assertProbe(State.READABLE, host, "held", "/proc");
                    host.define("stat() { echo \"stat: cannot statx '$2': Input/output error\" >&2; return 1; }");
                    assertProbe(State.ABORTED, host, "held", "/proc");
                },
                new Bug("disk", "return $SHUT_DOWN", ""));
    }

    @Test
    void diskIsReadableOnlyAfterADirectReadOfAnUnusedDevice() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    host.define("dd() { echo 1+0 records in; }");
                    assertProbe(State.READABLE, host, "idle", "");
                    host.define("dd() { echo 1+0 records in; case $* in *iflag=direct*) return 1 ;; esac; }");
                    assertProbe(State.UNREADABLE, host, "idle", "");
                    host.define("perl() { case $3 in *O_EXCL*) echo 16 ;; esac; }");
                    assertProbe(State.IN_USE, host, "idle", "");
                },
                new Bug("disk", "status=$?", "status=0"),
                new Bug("disk", "iflag=direct conv", "conv"),
                new Bug("disk", " | O_EXCL", ""));
    }
}
