package carousel.itests.sam;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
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

/** Moves a chain of units with a shared disk between two hosts. The deployment test covers the loss of a lease. */
@Soak.Singletons
class UnitChainIT {
    private static final List<String> HOSTS = List.of("one", "two");
    private static final String MOUNT = "srv-my\\x2ddb.mount";
    private static final String CAROUSEL = "/opt/carousel/bin/carousel ";
    private static final String STARTS = "start volume\nstart db mounted\nstart web\n";
    private static final String STOPS = "stop web\nstop db mounted\nstop volume\n";

    private static final String CONFIGURATION = """
            totem {
                version: 2
                cluster_name: chain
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
            }
            resources {
                watchdog_device: /dev/watchdog
                watchdog_timeout: 20
            }
            """;

    /** The units have no dependencies on each other, so only the node can order them. */
    private static final String UNITS = """
            mkdir -p /srv/my-db /srv/alias
            cd /etc/systemd/system
            cp -r /opt/carousel/systemd/* .
            printf '[Mount]\\nWhat=/dev/shared\\nWhere=/srv/my-db\\n' > 'srv-my\\x2ddb.mount'
            cat > /srv/note << 'END'
            [ "$2" != web ] || sleep 0.5
            if [ "$2" != web ] && grep -q ' /srv/my-db ' /proc/1/mountinfo; then set -- "$@" mounted; fi
            echo "$*" >> /srv/order
            [ "$*" != 'stop volume' ] || [ ! -e /srv/fail-stop ]
            END
            for name in volume db web; do
                printf '[Service]\\nExecStartPre=/bin/sh /srv/note start %s\\n' $name > $name.service
                printf 'ExecStop=/bin/sh /srv/note stop %s\\n' $name >> $name.service
            done
            printf 'Type=oneshot\\nRemainAfterExit=yes\\nExecStart=/bin/true\\n' >> volume.service
            printf 'ExecStart=/bin/sleep 9999\\n' | tee -a db.service >> web.service
            printf '[Install]\\nWantedBy=multi-user.target\\n' >> db.service
            printf '[Unit]\\nRequiresMountsFor=/srv/my-db\\n[Service]\\nExecStart=/bin/sleep 9999\\n' > single.service
            systemctl daemon-reload
            systemctl enable corosync db
            """;

    /** Keeps the file system alive in every way that a process can. */
    private static final String USERS = """
            run() { systemd-run --quiet --service-type=exec "$@"; }
            run --working-directory=/srv/my-db --property=KillSignal=KILL env --ignore-signal=TERM sleep 9999
            run unshare --mount sh -c 'touch /srv/unshared; exec sleep 9999'
            run python3 -c 'import socket, time; s = socket.socket(socket.AF_UNIX); s.bind("/srv/my-db/s"); time.sleep(9999)'
            mount --bind /srv/my-db /srv/alias
            run --working-directory=/srv/alias sleep 9999
            run --unit=bystander sleep 9999
            until [ -e /srv/my-db/s ] && [ -e /srv/unshared ]; do sleep 0.1; done
            echo kept > /srv/my-db/data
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
    void movesOnlyWhenAllPartsAreReleased() throws Exception {
        boot();
        stopsACopyThatRanBeforeAndStartsInOrder();
        systemdRefusesASecondCopy("db.service", MOUNT);
        moveEndsTheUsersOfTheDisk();
        staysWhileTheDiskIsInUse();
        staysAfterAFailedStopOfAOneshotUnit();
        stopsInOrderWhenAPartFails();
        stopsInOrderAtAReboot();
        releasesTheMountOfASingleUnit();
        givesTheUnitsBack();
        for (String host : HOSTS) {
            assertFalse(Files.exists(directory.resolve("hosts/" + host + ".resets")), "the watchdog has reset " + host);
        }
    }

    private void stopsACopyThatRanBeforeAndStartsInOrder() throws Exception {
        shell("two", "mkfs.ext4 -q /dev/shared; systemctl start '" + MOUNT + "'; systemctl start db");
        configure("volume.service " + MOUNT + " db.service web.service");
        HOSTS.forEach(host -> shell(host, "systemctl start --no-block corosync"));
        awaitOwner("web");
        assertEquals("start db mounted\nstop db mounted\n" + (owner.equals("two") ? STARTS : ""), order("two"));
        assertEquals(owner.equals("one") ? STARTS : "", order("one"));
    }

    private void systemdRefusesASecondCopy(String... units) throws Exception {
        for (String unit : units) {
            shell(
                    spare(),
                    "systemctl start '" + unit + "'; systemd-run --service-type=exec -p 'Wants="
                            + unit.replace("\\", "\\\\") + "' true");
            assertFalse(isActive(spare(), unit), unit);
        }
        assertFalse(isMounted(spare()));
    }

    private void moveEndsTheUsersOfTheDisk() throws Exception {
        shell(owner, USERS);
        String previous = owner;
        assertEquals(0, move().status());
        awaitOwner("web");
        assertNotEquals(previous, owner);
        assertEquals(STOPS, order(previous));
        assertEquals(STARTS, order(owner));
        assertEquals("kept\n", shell(owner, "cat /srv/my-db/data"));
        assertTrue(isActive(previous, "bystander"));
    }

    /** After the lazy unmount, only the disk itself shows that the file system is still alive. */
    private void staysWhileTheDiskIsInUse() throws Exception {
        String previous = owner;
        hosts.control("pin", owner, "/srv/my-db");
        shell(owner, "umount --lazy /srv/my-db");
        awaitStatus(2, "cannot be unmounted");
        assertNotEquals(0, move().status());
        assertEquals("stop web\nstop db\n", order(previous));
        assertFalse(isMounted(spare()));
        hosts.control("unpin", owner);
        awaitOwner("web");
        assertTrue(order(previous).startsWith("stop volume\n"));
        order(owner);
    }

    private void staysAfterAFailedStopOfAOneshotUnit() throws Exception {
        String previous = owner;
        shell(owner, "touch /srv/fail-stop");
        assertNotEquals(0, move().status());
        awaitStatus(2, "volume.service has not been released");
        assertEquals("", order(spare()));
        shell(owner, "rm /srv/fail-stop; systemctl reset-failed volume");
        awaitOwner("web");
        assertEquals(STOPS, order(previous));
        assertEquals(STARTS, order(owner));
    }

    private void stopsInOrderWhenAPartFails() throws Exception {
        shell(owner, "systemctl kill --signal=KILL db");
        String expected = "stop web\nstop volume\n" + STARTS;
        Await.untilAsserted(
                "the chain has restarted", () -> assertEquals(expected, shell(owner, "grep -v 'stop db' /srv/order")));
        awaitOwner("web");
        order(owner);
    }

    private void stopsInOrderAtAReboot() throws Exception {
        String previous = owner;
        hosts.reboot(previous);
        awaitOwner("web");
        // db.service is enabled, and does not start at the boot.
        assertEquals(STOPS + (owner.equals(previous) ? STARTS : ""), order(previous));
    }

    private void releasesTheMountOfASingleUnit() throws Exception {
        configure("single.service");
        shell(owner, "corosync-cfgtool -R");
        awaitOwner("single");
        systemdRefusesASecondCopy("single.service");
        String previous = owner;
        assertEquals(0, move().status());
        awaitOwner("single");
        assertNotEquals(previous, owner);
        shell(spare(), "systemctl stop corosync");
        systemdRefusesASecondCopy("single.service");
    }

    /** One node learns of the removal at a reload, and the other at its start. */
    private void givesTheUnitsBack() throws Exception {
        for (String host : HOSTS) {
            hosts.write(host, "etc/corosync/corosync.conf", CONFIGURATION);
        }
        shell(owner, "corosync-cfgtool -R");
        shell(spare(), "systemctl start corosync");
        for (String host : HOSTS) {
            Await.untilAsserted("the drop-ins are gone", () -> {
                assertEquals("", shell(host, "find /etc/systemd/system -name zz-carousel.conf"));
                shell(
                        host,
                        "systemctl start single; systemctl is-active single; systemctl stop single '" + MOUNT + "'");
            });
        }
    }

    private void boot() throws Exception {
        hosts = new BootedHosts(
                directory,
                "BOOTED_HOSTS=one=10.77.0.1 two=10.77.0.2",
                "BOOTED_WATCHDOG=20",
                "BOOTED_DISK=/dev/shared",
                "BOOTED_DISK_SIZE=32M",
                "BOOTED_OPTIONS=--bind-ro="
                        + Path.of(System.getProperty("standard.dir")).toRealPath() + ":/opt/carousel");
        Optional<String> reason = hosts.boot();
        assumeTrue(reason.isEmpty(), () -> "skipped: " + reason.orElse(""));
        HOSTS.forEach(host -> shell(host, UNITS));
    }

    private void configure(String units) throws Exception {
        for (String host : HOSTS) {
            hosts.write(host, "etc/corosync/corosync.conf", CONFIGURATION + """
            sam {
                application {
                    name: db
                    unit: %s
                    singleton: yes
                    stop_timeout: 60000
                }
            }
            """.formatted(units));
        }
    }

    private String shell(String host, String script) {
        try {
            return hosts.done(host, "sh", "-ec", script);
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    private String spare() {
        return HOSTS.get(1 - HOSTS.indexOf(owner));
    }

    private ProgramRun move() throws Exception {
        return hosts.run(owner, "sh", "-c", CAROUSEL + "cluster --state /var/lib/corosync move db " + spare());
    }

    private boolean isActive(String host, String unit) throws Exception {
        return hosts.run(host, "systemctl", "is-active", unit).status() == 0;
    }

    private boolean isMounted(String host) throws Exception {
        return hosts.run(host, "sh", "-c", "grep -qs ' /dev/shared ' /proc/[0-9]*/mountinfo")
                        .status()
                == 0;
    }

    /** Returns the starts and stops on a host since the previous call. */
    private String order(String host) {
        return shell(host, "touch /srv/order; cat /srv/order; rm /srv/order");
    }

    private void awaitStatus(int status, String text) throws Exception {
        Await.untilAsserted("the status has: " + text, () -> {
            ProgramRun check =
                    hosts.run("one", "sh", "-c", CAROUSEL + "cluster --state /var/lib/corosync status --check");
            assertTrue(check.status() == status && check.output().contains(text), check::toString);
        });
    }

    private void awaitOwner(String lastUnit) throws Exception {
        Await.until(lastUnit + " runs", () -> isActive("one", lastUnit) || isActive("two", lastUnit));
        // Without a witness, the only faults are that neither node may stop.
        awaitStatus(1, "2 needed. (and 1 more) | nodes=2;;;0;2 critical=0 warning=2");
        owner = isActive("one", lastUnit) ? "one" : "two";
        assertTrue(isMounted(owner));
        assertFalse(isMounted(spare()));
    }
}
