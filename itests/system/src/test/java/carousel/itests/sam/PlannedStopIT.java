package carousel.itests.sam;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.BootedHosts;
import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.Soak;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Stops a unit that saves its data slowly, on two hosts with systemd. It must finish, or its kill must be reported. */
@Soak.Singletons
class PlannedStopIT {
    private static final List<String> HOSTS = List.of("one", "two");

    private static final String LEDGER = """
            application {
                name: ledger
                unit: ledger.service
                singleton: yes
                health: command test -e /run/ledger-open
                %s
            }
            """;

    /**
     * Like a database, the server fails its health check while it saves. That takes longer than the check's three
     * failures and the 5 s of a stop after a fault together.
     */
    private static final String UNITS = """
            cd /etc/systemd/system
            cp -r /opt/carousel/systemd/* .
            mkdir -p corosync.service.d ledger.service.d
            cat > corosync.service.d/test.conf << 'END'
            [Service]
            TimeoutStartSec=infinity
            ExecStart=
            ExecStart=/opt/carousel/bin/carousel-node -f -c /etc/corosync/corosync.conf --state /var/lib/corosync --deploy /srv/deploy
            END
            cat > /srv/ledger << 'END'
            save() { rm /run/ledger-open; sleep 12; echo saved >> /srv/saves; exit 0; }
            trap save TERM
            touch /run/ledger-open
            sleep infinity &
            wait
            END
            printf '[Service]\\nExecStart=/bin/sh /srv/ledger\\nExecStopPost=-/bin/rm -f /run/ledger-open\\n' > ledger.service
            echo TimeoutStopSec=infinity >> ledger.service
            : > /srv/saves
            systemctl daemon-reload
            systemctl enable corosync
            systemctl start --no-block corosync
            """;

    @TempDir
    Path directory;

    private BootedHosts hosts;
    private String owner = "";

    @AfterEach
    void end() throws Exception {
        if (hosts != null) {
            hosts.end();
        }
    }

    @Test
    void unitGetsTheTimeOfSystemdAndEveryKillIsReported() throws Exception {
        boot();
        savesWhenAPackageRestartsIt();
        savesInAMove();
        timeoutOfSystemdIsReportedOnTheOtherNode();
        savesAtAReboot("");
        savesAtAReboot("[Unit]\nAfter=corosync.service\n");
        savesWhenItsSettingsChange();
        shutdownReportsAKillThatTheNextStartStillShows();
        reloadReportsAKillAndGivesTheUnitBack();
    }

    private void savesWhenAPackageRestartsIt() throws Exception {
        hosts.done(owner, "systemctl", "restart", "ledger");
        assertSaved(owner, true);
        awaitHealthy();
    }

    private void savesInAMove() throws Exception {
        String previous = owner;
        String output = carousel(other(), "cluster move ledger " + other());
        assertFalse(output.contains("Warning"), output);
        assertSaved(previous, true);
        awaitHealthy();
    }

    private void timeoutOfSystemdIsReportedOnTheOtherNode() throws Exception {
        String previous = owner;
        editUnit("[Service]\nTimeoutStopSec=1\n");
        String output = carousel(other(), "cluster move ledger " + other() + " --json");
        assertContains("\"kind\": \"application_killed\"", output);
        assertContains("ledger.service did not stop within its TimeoutStopSec", output);
        assertSaved(previous, false);
        assertContains("was killed by systemd", carousel(previous, "sam"));
        assertContains("was killed by systemd", hosts.done(previous, "journalctl", "--unit=corosync"));
        awaitWarningAndClearIt(previous);
    }

    private void savesAtAReboot(String dropIn) throws Exception {
        editUnit(dropIn);
        String output = carousel(owner, "sam restart ledger");
        assertFalse(output.contains("Warning"), output);
        assertSaved(owner, true);
        awaitHealthy();
        String previous = owner;
        hosts.reboot(previous);
        assertSaved(previous, true);
        awaitHealthy();
    }

    private void savesWhenItsSettingsChange() throws Exception {
        configure(LEDGER.formatted("stop_timeout: 1000"));
        String output = carousel(other(), "reload");
        assertFalse(output.contains("Warning"), output);
        assertSaved(owner, true);
        awaitHealthy();
    }

    private void shutdownReportsAKillThatTheNextStartStillShows() throws Exception {
        String previous = owner;
        assertContains("was killed, because ledger.service did not stop within 1 s", carousel(previous, "shutdown"));
        assertSaved(previous, false);
        hosts.done(previous, "systemctl", "restart", "corosync");
        awaitWarningAndClearIt(previous);
    }

    private void reloadReportsAKillAndGivesTheUnitBack() throws Exception {
        configure("");
        assertContains("application ledger was killed", carousel(other(), "reload"));
        Await.untilAsserted("systemd starts the unit of the removed singleton", () -> {
            hosts.done(owner, "systemctl", "start", "ledger");
            hosts.done(owner, "systemctl", "is-active", "ledger");
        });
        hosts.done(owner, "systemctl", "kill", "--signal=KILL", "ledger");
    }

    private void boot() throws Exception {
        hosts = new BootedHosts(
                directory,
                "BOOTED_HOSTS=one=10.77.0.1 two=10.77.0.2",
                "BOOTED_OPTIONS=--bind-ro="
                        + Path.of(System.getProperty("full.dir")).toRealPath() + ":/opt/carousel");
        Optional<String> reason = hosts.boot();
        assumeTrue(reason.isEmpty(), () -> "skipped: " + reason.orElse(""));
        configure(LEDGER.formatted(""));
        for (String host : HOSTS) {
            hosts.done(host, "sh", "-ec", UNITS);
        }
        awaitHealthy();
    }

    private void configure(String applications) throws Exception {
        for (String host : HOSTS) {
            hosts.write(host, "etc/corosync/corosync.conf", """
            totem {
                version: 2
                cluster_name: stops
                token: 10000
                failure_detection: adaptive
            }
            system {
                sched_rr: no
            }
            nodelist {
                node {
                    name: one
                    nodeid: 1
                    ring0_addr: 10.77.0.1
                }
                node {
                    name: two
                    nodeid: 2
                    ring0_addr: 10.77.0.2
                }
            }
            quorum {
                provider: corosync_votequorum
                two_node: 1
            }
            sam {
                %s
            }
            """.formatted(applications));
        }
    }

    /** Changes the unit on all hosts, as "systemctl edit" does. */
    private void editUnit(String dropIn) throws Exception {
        for (String host : HOSTS) {
            hosts.write(host, "etc/systemd/system/ledger.service.d/override.conf", dropIn);
            hosts.done(host, "systemctl", "daemon-reload");
        }
    }

    private String other() {
        return HOSTS.get(1 - HOSTS.indexOf(owner));
    }

    private ProgramRun run(String host, String arguments) throws Exception {
        String line = arguments.replaceFirst("\\w+", "/opt/carousel/bin/carousel $0 --state /var/lib/corosync");
        return hosts.run(host, "sh", "-c", line);
    }

    private String carousel(String host, String arguments) throws Exception {
        ProgramRun run = run(host, arguments);
        assertEquals(0, run.status(), run::toString);
        return run.output();
    }

    private void awaitHealthy() throws Exception {
        Await.untilAsserted("the status is OK", () -> {
            for (String host : HOSTS) {
                carousel(host, "cluster status --check");
                if (hosts.run(host, "test", "-e", "/run/ledger-open").status() == 0) {
                    owner = host;
                }
            }
        });
    }

    private void awaitWarningAndClearIt(String host) throws Exception {
        Await.untilAsserted("the other node warns of the kill", () -> {
            ProgramRun check = run(HOSTS.get(1 - HOSTS.indexOf(host)), "cluster status --check");
            assertEquals(1, check.status(), check::toString);
            assertContains("application ledger was killed", check.output());
        });
        carousel(host, "sam start ledger");
        awaitHealthy();
    }

    /** Checks whether the latest stop on a host has saved the data. */
    private void assertSaved(String host, boolean expected) throws Exception {
        assertEquals(expected ? "saved\n" : "", Files.readString(hosts.file(host, "srv/saves")));
        hosts.write(host, "srv/saves", "");
    }

    private static void assertContains(String expected, String output) {
        assertTrue(output.contains(expected), output);
    }
}
