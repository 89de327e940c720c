package carousel.service.sam.internal.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.service.sam.internal.host.ScriptHost.Bug;
import carousel.service.sam.internal.stop.UnitKill;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that {@code unit.sh release} succeeds only with the evidence that services/sam/spec/singletons.md lists. */
class ReleaseScriptsTest {
    private static final String INACTIVE = "ActiveState=inactive\n";
    private static final String FAILED = "ActiveState=failed\n";
    private static final String STOP_FAILED = "ExecStop={ path=/bin/stop ; pid=7 ; code=exited ; status=1 }\n";
    private static final String MOUNTED = "30 1 8:16 / /srv rw - ext4 /dev/fake rw\n";

    @TempDir
    Path directory;

    private static void started(ScriptHost host, String kind, String properties) throws IOException {
        host.write("db.parts", kind + " part\n");
        host.write("part.env", "");
        host.write("systemd/part", properties);
    }

    private static void unmounted(ScriptHost host) throws IOException {
        started(host, "mount", INACTIVE + "Where=/srv\n");
        host.write("db.devices", "part 8:16 /dev/fake\n");
    }

    private static void assertHeld(ScriptHost host) throws Exception {
        assertNotEquals(0, host.run("unit release ./db 0"));
        assertTrue(Files.exists(host.path("db.parts")));
    }

    private static void assertReleased(ScriptHost host) throws Exception {
        assertEquals(0, host.run("unit release ./db 0"));
        assertFalse(Files.exists(host.path("part.env")));
    }

    @ParameterizedTest
    @CsvSource({"redis, 1, 10000, 1", "redis, 0, 10000, 0.03", "runuser, 1, 10000, 0.03", "redis, 1, 150, 0.03"})
    void pollsLessOftenWhileABusySystemdDelaysTheStop(String main, int requestSeconds, int graceTicks, String pause)
            throws Exception {
        ScriptHost.verify(directory, host -> {
            started(host, "service", "ActiveState=deactivating\nJob=7\nMainPID=8\n");
            host.write("proc/8/comm", main + "\n");
            host.define("""
                    systemctl() {
                        [ "$1" != show ] || cat systemd/part
                        IFS=. read -r fake_seconds _ < proc/uptime
                        echo "$((fake_seconds + %d)).08 0.00" > proc/uptime
                    }
                    sleep() { echo "$1" > pause; exit 99; }""".formatted(requestSeconds));
            host.run("unit release ./db " + graceTicks);
            assertEquals(pause, host.read("pause").strip());
        });
    }

    @Test
    void activeUnitIsKilledAndHeldUntilItHasStopped() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    started(host, "service", "ActiveState=active\n");
                    assertHeld(host);
                    assertEquals("part", host.output());
                    assertTrue(host.hasCalled("systemctl kill --signal=KILL -- part"));
                    assertTrue(Files.exists(host.path("part.stopping")));
                    host.write("systemd/part.stopped", INACTIVE);
                    assertReleased(host);
                },
                new Bug("evidence", "is_inactive && ", ""),
                new Bug("parts", "then\n            return 1", "then return 0"),
                new Bug("parts", "return $NOT_RELEASED_STATUS", "return 0"),
                new Bug("unit", "\"$grace_ticks\" \"$lines\"", "\"$grace_ticks\" \"$lines\" || true"),
                new Bug("parts", "read -r ticks _ < /proc/uptime", "ticks=1.00"),
                new Bug("parts", "forbid_starts << END", ": << END"),
                new Bug("parts", "rm -f \"${record%/*}/$unit.env\"", ""));
    }

    @Test
    void killOfARunningUnitIsRecordedOnce() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    started(host, "service", "ActiveState=deactivating\nSubState=stop-sigterm\n");
                    assertHeld(host);
                    assertEquals("node part\n", host.read("db.kills"));
                    UnitScript script = new UnitScript(host.path(".unit.sh"), host.path(""));
                    assertEquals(Optional.of(new UnitKill("part", UnitKill.Killer.NODE)), script.takeKill("db"));
                    assertEquals(Optional.empty(), script.takeKill("db"));
                },
                new Bug("parts", " | stop-sigterm)", ")"),
                new Bug("parts", "is_marked noted || ", ""));
    }

    @Test
    void timeoutOfSystemdIsRecordedUnlessItWasThatOfAStart() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    started(host, "service", FAILED + "Result=timeout\n");
                    assertReleased(host);
                    assertEquals("", host.read("db.kills"));
                    started(host, "service", "ActiveState=active\nSubState=running\n");
                    host.write("systemd/part.stopped", FAILED + "Result=timeout\n");
                    assertEquals(0, host.run("unit release ./db 120000"));
                    assertEquals("systemd part\n", host.read("db.kills"));
                },
                new Bug("parts", "    done\n    note_timeout", "    done"),
                new Bug("parts", "[ \"$polls\" != 0 ] || is_marked active", "true"));
    }

    @ParameterizedTest
    @CsvSource({"1, 143, 35000000, systemd part", "1, 143, 34000000,", "2, 9, 10000000, systemd part"})
    void timeoutIsRecordedEvenIfTheUnitHasFailedBeforeIt(
            int mainCode, int mainStatus, long inactiveMicros, @Nullable String kill) throws Exception {
        ScriptHost.verify(directory, host -> {
            started(host, "service", "ActiveState=active\nSubState=running\n");
            host.write("systemd/part.stopped", FAILED + """
                    Result=exit-code
                    TimeoutStopUSec=25s
                    ExecMainCode=%d
                    ExecMainStatus=%d
                    ExecMainExitTimestampMonotonic=10000000
                    InactiveEnterTimestampMonotonic=%d
                    """.formatted(mainCode, mainStatus, inactiveMicros));
            assertEquals(0, host.run("unit release ./db 120000"));
            assertEquals(kill == null ? "" : kill + "\n", host.read("db.kills"));
        });
    }

    @Test
    void unitThatStopsInTimeIsNotRecordedAsKilled() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    started(host, "service", "ActiveState=active\nSubState=running\n");
                    host.write("systemd/part.stopped", INACTIVE + "Result=success\n");
                    assertEquals(0, host.run("unit release ./db 120000"));
                    assertEquals("", host.read("db.kills"));
                },
                new Bug("parts", "has_hidden_timeout || return 0", "true"));
    }

    @Test
    void processesThatOutlastTheStopAreReportedBeforeTheGraceTimeEnds() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    started(host, "service", FAILED + "ControlGroup=/part\n");
                    host.write("sys/fs/cgroup/part/cgroup.procs", "7\n");
                    assertEquals(3, host.run("unit release ./db 120000"));
                },
                new Bug("parts", "give_up=$((ticks + WAIT_TICKS))", "true"));
    }

    @Test
    void childrenOfAWrapperAreSignalledAfterItsExitInsteadOfKilled() throws Exception {
        String dropIn = "run/systemd/system/part.d/zz-carousel-stop.conf";
        ScriptHost.verify(
                directory,
                host -> {
                    String stopping = "ActiveState=deactivating\nControlGroup=/part\nKillSignal=18\nSubState=";
                    started(
                            host,
                            "service",
                            "ActiveState=active\nControlGroup=/part\nKillMode=mixed\nKillSignal=2\nMainPID=7\n");
                    host.write("sys/fs/cgroup/part/cgroup.procs", "7\n8\n");
                    host.write("systemd/part.stopped", stopping + "stop-sigterm\nMainPID=7\n");
                    host.write("main.exited", stopping + "final-sigterm\nMainPID=0\n");
                    host.write("all.exited", INACTIVE);
                    host.write("systemd/part.files", """
                            # /lib/systemd/system/part
                            KillSignal=SIGQUIT
                            KillMode = mixed

                            # /etc/systemd/system/part.d/override.conf
                            KillSignal=SIGINT

                            # /run/systemd/system/part.d/zz-carousel-stop.conf
                            KillSignal=SIGCONT
                            KillMode=control-group
                            """);
                    host.define("""
                            sleep() { wait; echo "$((polls + 10)).08 0.00" > proc/uptime; }
                            perl() {
                                [ "$1" != ./.sessions.pl ] || return 0
                                shift
                                echo "perl $*" >> calls
                                case $* in
                                    'INT 7') cp %s loaded && mv main.exited systemd/part.stopped ;;
                                    'TERM 7 8') mv all.exited systemd/part.stopped ;;
                                esac
                                cp systemd/part.stopped systemd/part
                            }""".formatted(dropIn));
                    assertEquals(0, host.run("unit release ./db 1000"));
                    assertEquals(
                            List.of(
                                    "systemctl daemon-reload",
                                    "perl INT 7",
                                    "perl TERM 7 8",
                                    "systemctl daemon-reload"),
                            host.read("calls")
                                    .lines()
                                    .filter(call -> call.matches("perl .*|.*(reload|kill).*"))
                                    .toList());
                    assertTrue(host.read("loaded").endsWith("KillSignal=SIGCONT\nKillMode=control-group\n"));
                    assertFalse(Files.exists(host.path(dropIn)));
                },
                new Bug("parts", "take_over_signals #", "true #"),
                new Bug("parts", "return_signals <", "true <"),
                new Bug("signals", " || [ \"$sub\" = final-sigterm ]", ""),
                new Bug("signals", "step=main processes=$main_id", "step=main"),
                new Bug("signals", "zz-carousel\\(", "other\\("));
    }

    @ParameterizedTest
    @CsvSource({
        "RestartKillSignal=SIGUSR2, restart, USR2",
        "RestartKillSignal=SIGUSR2, stop, TERM",
        "SendSIGHUP=yes, stop, 'TERM,HUP'",
        "SendSIGHUP=off, restart, TERM"
    })
    void sendsTheSignalsThatSystemdWouldHaveSent(String setting, String job, String signals) throws Exception {
        ScriptHost.verify(directory, host -> {
            started(
                    host,
                    "service",
                    "ActiveState=deactivating\nSubState=stop-sigterm\nKillSignal=18\nControlGroup=/p\n");
            host.write("sys/fs/cgroup/p/cgroup.procs", "7\n");
            host.write("systemd/part.files", setting + "\n");
            host.write("systemd/part.jobs", "12 part " + job + " running\n");
            host.define("perl() { echo \"perl $* in ${CAROUSEL_SAM_CGROUP:-}\" >> calls; }; trap wait EXIT");
            host.run("unit release ./db 900");
            assertEquals(
                    List.of(signals + " 7 in /p"),
                    host.read("calls")
                            .lines()
                            .filter(call -> call.contains("stop-order.pl"))
                            .map(call -> call.replaceFirst(".*pl (.* in ).*cgroup", "$1"))
                            .toList());
        });
    }

    @ParameterizedTest
    @CsvSource({"control-group, 0, true", "process, 7, true", "process, 0, false", "none, 7, false"})
    void timeoutBeginsOnlyWhenTheSignalIsSent(String killMode, int main, boolean getsSignal) throws Exception {
        ScriptHost.verify(directory, host -> {
            started(host, "service", """
                    ActiveState=deactivating
                    SubState=stop
                    Job=12
                    KillSignal=18
                    KillMode=%s
                    MainPID=%d
                    ControlGroup=/p
                    ControlPID=9
                    ExecStop={ argv[]=env CAROUSEL_SAM_WAIT=1 ; ignore_errors=yes ; pid=0 ; code=(null) ; status=0/0 }
                    """.formatted(killMode, main));
            host.write("proc/9/environ", "CAROUSEL_SAM_WAIT=1");
            host.write("sys/fs/cgroup/p/cgroup.procs", "7\n");
            host.write("systemd/part.files", "KillMode=" + killMode + "\n");
            host.define("perl() { echo \"perl $*\" >> calls; }; trap wait EXIT");
            host.run("unit release ./db 900");
            assertTrue(host.hasCalled("kill -s KILL 9"));
            assertEquals(getsSignal, host.hasCalled("perl ./.stop-order.pl TERM 7"));
        });
    }

    @Test
    void suIsHeldBeforeTheStopIsRequested() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    started(host, "service", "ActiveState=active\nKillSignal=18\nMainPID=7\n");
                    host.write("proc/7/comm", "runuser\n");
                    host.write("systemd/part.stopped", INACTIVE);
                    host.define("perl() { echo \"perl $*\" >> calls; }; trap wait EXIT");
                    assertEquals(0, host.run("unit release ./db 900"));
                    assertTrue(host.hasCalled("perl ./.stop-order.pl 0 7"));
                },
                new Bug("parts", "    hold_su\n", "    true\n"));
    }

    @Test
    void unitThatSystemdStopsOutOfTurnGetsItsSignalEvenWithoutPerl() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    started(host, "service", "ActiveState=active\nKillSignal=18\n");
                    host.write("db.parts", "service part\nservice other\n");
                    host.write("systemd/other", "SubState=stop-sigterm\nKillSignal=18\nControlGroup=/other\n");
                    host.write("sys/fs/cgroup/other/cgroup.procs", "7\n");
                    host.define("perl() { return 127; }; trap wait EXIT");
                    assertEquals(3, host.run("unit release ./db 900"));
                    assertEquals(
                            1,
                            host.read("calls")
                                    .lines()
                                    .filter("kill -s TERM 7"::equals)
                                    .count());
                },
                new Bug("parts", "|| signal_stopping_parts", "|| true"),
                new Bug("signals", "$processes || kill -s", "$processes || true"));
    }

    @Test
    void suThatIsStillOpeningItsSessionHoldsAUnit() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    started(host, "service", INACTIVE);
                    host.define("perl() { return 3; }");
                    assertHeld(host);
                },
                new Bug("evidence", "[ $fetch_status != 3 ]", "true"));
    }

    @Test
    void processInALoginSessionHoldsAUnitThatHasLostItsCgroup() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    started(host, "service", INACTIVE);
                    host.write("session/cgroup.procs", "77\n");
                    host.write("sys/fs/cgroup/system.slice/cgroup.procs", "");
                    host.define("perl() { mv session sys/fs/cgroup/system.slice/part; }");
                    assertHeld(host);
                    assertTrue(host.hasCalled("kill -s KILL 77"));
                },
                new Bug("evidence", " && fetch_from_sessions", ""),
                new Bug("parts", "! is_inactive || ", "true || "));
    }

    @Test
    void failedQueryIsNoEvidence() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    started(host, "service", INACTIVE);
                    host.write("systemd/show.fails", "");
                    assertHeld(host);
                    assertEquals(1, host.run("unit release ./unrecorded 0 part"));
                },
                new Bug("evidence", "\"$unit\") || return", "\"$unit\")"),
                new Bug("evidence", "read_state || return", "read_state || return 0"),
                new Bug("unit", "|| exit 1\n        write_parts 2>", "\n        write_parts 2>"));
    }

    @Test
    void releasesWithoutWritingIfRunIsFull() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    host.define("mv() { false; }");
                    host.write("systemd/part", "ActiveState=active\n");
                    assertEquals(3, host.run("unit release ./db 0 part"));
                    host.write("systemd/part", INACTIVE);
                    assertEquals(0, host.run("unit release ./db 0 part"));
                },
                new Bug("unit", "write_parts 2> /dev/null", "write_parts || exit 1"),
                new Bug("parts", "parts=${2:-}", "parts="));
    }

    @Test
    void unknownUnitIsHeldWhileItsCgroupHasProcesses() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    started(host, "service", INACTIVE);
                    host.write("sys/fs/cgroup/system.slice/part/cgroup.procs", "77\n");
                    assertHeld(host);
                    host.write("sys/fs/cgroup/system.slice/part/cgroup.procs", "");
                    assertReleased(host);
                },
                new Bug("evidence", "unit_cgroup=${found#", "unused=${found#"));
    }

    @Test
    void processesOfAnInactiveUnitGetItsTimeToStopAndTheirKillIsRecorded() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    started(host, "service", INACTIVE + "SubState=dead\nControlGroup=/part\nTimeoutStopUSec=8s\n");
                    host.write("sys/fs/cgroup/part/cgroup.procs", "77\n");
                    host.define("perl() { echo \"perl $* at $ticks\" >> calls; }; trap wait EXIT");
                    assertEquals(3, host.run("unit release ./db 100000"));
                    assertTrue(host.hasCalled("perl ./.stop-order.pl TERM 77 at 1008"));
                    assertEquals("22.08 0.00\n", host.read("proc/uptime"));
                    assertEquals("node part\n", host.read("db.kills"));
                },
                new Bug("parts", "        stop_remaining_processes\n", "        kill_unit\n"),
                new Bug("parts", "has_no_processes || note_kill node", ":"));
    }

    @Test
    void lineBreaksInAStopCommandAreNoProperties() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    started(
                            host,
                            "service",
                            INACTIVE
                                    + "ExecStop={ path=/bin/sh ; argv[]=sh\n\nActiveState=active\n ; pid=7 ; code=exited ; status=0 }\n");
                    assertReleased(host);
                },
                new Bug("evidence", "while read_property", "while IFS= read -r property"));
    }

    @Test
    void timeoutOfAnOptionalStopCommandIsNoKill() throws Exception {
        ScriptHost host = new ScriptHost(directory, null);
        started(host, "service", """
                ActiveState=failed
                Type=forking
                Result=timeout
                ExecMainCode=1
                ExecStop={ path=/sbin/stop ; ignore_errors=yes ; pid=7 ; code=killed ; status=15/TERM }
                """);
        host.write("part.active", "");
        assertReleased(host);
        assertEquals("unit part\n", host.read("db.kills"));
    }

    @Test
    void pendingJobHoldsAUnit() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    started(host, "service", INACTIVE + "Job=17\n");
                    assertHeld(host);
                },
                new Bug("evidence", "[ -z \"$job\" ] && ", ""));
    }

    @Test
    void remainingOrUnknownProcessesHoldAUnit() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    started(host, "service", INACTIVE + "ControlGroup=/part\n");
                    host.write("sys/fs/cgroup/part/child/cgroup.procs", "77\n");
                    assertHeld(host);
                    host.define("grep() { return 2; }");
                    assertHeld(host);
                },
                new Bug("evidence", " && has_no_processes_anywhere", ""),
                new Bug("evidence", "[ $? = 1 ]", "true"));
    }

    @Test
    void failedStopCommandHoldsAUnitAcrossAReloadUntilItIsReset() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    started(host, "service", FAILED + STOP_FAILED);
                    host.write("part.requested", "");
                    assertHeld(host);
                    host.write("systemd/part", FAILED);
                    assertHeld(host);
                    host.write("systemd/part", INACTIVE);
                    assertReleased(host);
                },
                new Bug("evidence", "*) outcome=failed", "*) outcome=ok"),
                new Bug("evidence", " && ! has_failed_to_stop", ""),
                new Bug("evidence", "    mark held", ""));
    }

    @Test
    void failedCleanupHoldsEvenADaemon() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    started(host, "service", FAILED + "Type=notify\n" + STOP_FAILED.replace("Stop", "StopPost"));
                    assertHeld(host);
                },
                new Bug("evidence", "= ok ] || return 0", "= ok ]"));
    }

    @Test
    void interruptedStartHoldsAOneshotUnit() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    started(host, "oneshot", FAILED + "Result=timeout\nExecStop={ ; pid=0 ; code=(null) }\n");
                    assertHeld(host);
                },
                new Bug("evidence", "outcome=skipped", "outcome=ok"));
    }

    @Test
    void killedClientHoldsAContainer() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    started(host, "container", FAILED + "ExecMainCode=2\n");
                    assertHeld(host);
                },
                new Bug("evidence", "[ \"$main_code\" -gt 1 ]", "false"));
    }

    @Test
    void mountIsHeldWhileTheMountTableHasItOrIsUnreadable() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    unmounted(host);
                    host.define("sleep() { :; }"); // so that the attempts run out before the time does
                    host.write("proc/1/mountinfo", "30 1 0:50 / /srv rw - nfs server:/srv rw\n");
                    assertHeld(host);
                    Files.delete(host.path("proc/1/mountinfo"));
                    assertHeld(host);
                    host.write("proc/1/mountinfo", "");
                    assertReleased(host);
                },
                new Bug("evidence", "is_unmounted || return", "is_unmounted"),
                new Bug("mounts", "&& [ -z \"$device\" ] ", ""),
                new Bug("mounts", "read_mount &&", "read_mount;"),
                new Bug("parts", "ATTEMPTS ] || return 1", "ATTEMPTS ] || return 0"));
    }

    @Test
    void deviceIsHeldIfTheExclusiveOpenIsDeniedOrKilled() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    unmounted(host);
                    host.define("perl() { case $3 in *O_EXCL*) echo 16 ;; *) echo 0 ;; esac; }");
                    assertHeld(host);
                    host.define("perl() { return 137; }");
                    assertHeld(host);
                },
                new Bug("mounts", " | O_EXCL", ""),
                new Bug("mounts", "0:16) return 0", "0:16)"),
                new Bug("mounts", "*) return 0", "*)"));
    }

    @Test
    void deviceIsHeldByItsSuperblockOnAHostWithoutPerl() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    unmounted(host);
                    host.define("perl() { return 127; }");
                    host.write("sys/fs/ext4/fake", "");
                    assertHeld(host);
                },
                new Bug("mounts", "! has_superblock && ", ""));
    }

    @Test
    void deviceIsHeldByAnotherNamespaceAfterTheUnmount() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    started(host, "mount", INACTIVE + "Where=/srv\n");
                    host.write("proc/1/mountinfo", MOUNTED);
                    assertHeld(host);
                    host.write("proc/1/mountinfo", "");
                    host.write("proc/77/mountinfo", MOUNTED);
                    assertHeld(host);
                },
                new Bug("mounts", "[ -n \"$(namespaces_with_device)\" ]", "false"),
                new Bug("mounts", "*:/dev/*) add_line", "*:/dev/*) true"));
    }

    @Test
    void mountThatGetsNewUsersIsDetachedAndItsUsersAreNamed() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    busy(host, MOUNTED);
                    assertEquals(3, host.run("unit release ./db 100"));
                    assertTrue(host.hasCalled("kill -s KILL 77"));
                    assertEquals("cp in backup.service\n", host.read("db.users"));
                    assertEquals("/srv\n", host.read("detached"));
                },
                new Bug("parts", "then detach_mount;", "then :;"),
                new Bug("mounts", "add_line \"$name", ": \"$name"));
    }

    @Test
    void mountWithoutADeviceNumberStaysAttachedBecauseNothingElseShowsItsUsers() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    busy(host, "30 1 0:50 / /srv rw - btrfs /dev/fake rw\n");
                    assertHeld(host);
                    busy(host, "30 1 0:51 / /srv rw - nfs server:/srv rw\n");
                    assertHeld(host);
                    assertEquals("", host.read("detached"));
                },
                new Bug("mounts", " && [ \"${device%:*}\" != 0 ]", ""));
    }

    private static void busy(ScriptHost host, String mountLine) throws IOException {
        started(host, "mount", "ActiveState=active\nWhere=/srv\n");
        host.write("proc/1/mountinfo", mountLine);
        host.write("proc/77/comm", "cp\n");
        host.write("proc/77/cgroup", "0::/system.slice/backup.service\n");
        host.define("sleep() { :; }; sort() { echo 77; }; systemd_run() { echo \"${4#*WHERE=}\" > detached; }");
    }

    @Test
    void unreadableRecordIsNoEvidence() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    Files.createDirectory(host.path("db.parts"));
                    assertHeld(host);
                },
                new Bug("parts", "{ [ ! -e \"$record.parts\" ] && parts=${2:-}; } || return", "return 0"));
    }

    @Test
    void lockOfAnInstanceHoldsItsUnits() throws Exception {
        ScriptHost.verify(
                directory,
                host -> {
                    started(host, "service", INACTIVE);
                    host.define("exec 8> db.lock; flock 8");
                    assertHeld(host);
                },
                new Bug("unit", "units.\"\n        exit 1", "units.\"; exit 0"),
                new Bug("unit", "flock --shared --nonblock 9", "true"));
    }
}
