package carousel.itests.distribution;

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
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Installs the RPM on a booted host, and uses the features that need privileges inside the unit's sandbox. The host runs
 * Debian, so rpm cannot resolve the dependencies.
 */
class RpmSandboxIT {
    private static final Path FULL = Path.of(System.getProperty("full.dir"));
    private static final String HOST = "alpha";
    private static final String CONFIGURATION = """
            totem {
                version: 2
                cluster_name: sandbox
            }
            nodelist {
                node {
                    ring0_addr: 10.77.0.1
                    name: alpha
                    nodeid: 1
                }
            }
            quorum {
                provider: corosync_votequorum
            }
            uidgid {
                uid: nobody
            }
            """;

    private static final String FEATURES = """
            resources {
                watchdog_device: /srv/watchdog
            }
            nozzle {
                name: noz0
                ipaddr: 10.9.0.0
                ipprefix: 24
            }
            sam {
                application {
                    name: root
                    command: sh -c "sh /srv/application > /srv/report 2>&1"
                }
                application {
                    name: other
                    command: sleep 600
                    user: www-data
                }
            }
            maglev {
                interfaces: eth0
                persistent: yes
                vip {
                    direct {
                        addr: 10.78.0.1
                        port: 80
                    }
                    nat {
                        addr: 10.78.0.2
                        port: 80
                    }
                }
                pool {
                    direct {
                        backends: 10.77.0.11
                        encap: direct
                    }
                    nat {
                        backends: 10.77.0.12
                        encap: nat
                    }
                }
            }
            """;

    private static final String APPLICATION = """
            for directory in /etc/corosync /etc/carousel /home /opt /root /usr/local /var/lib /etc /usr; do
                touch $directory/written 2> /dev/null || echo "$directory is read-only"
            done
            su -s /bin/sh -c 'id -un' nobody
            chroot / echo chroot
            mount -t tmpfs tmpfs /mnt 2> /dev/null || echo "no mount"
            echo end
            exec sleep 600
            """;

    private static final String PREPARATION = """
            mkdir -p /etc/sysconfig /etc/carousel /etc/systemd/system/corosync.service.d
            echo CAROUSEL_OPTS=-Dfrom=sysconfig > /etc/sysconfig/corosync
            printf '[Service]\\nExecStartPre=touch /etc/exempt\\n' > /etc/systemd/system/corosync.service.d/own.conf
            printf '#!/bin/sh\\necho "$1" >> /srv/events\\n' > /srv/hook
            chmod +x /srv/hook
            echo 'command = /srv/hook' > /etc/carousel/carousel.notify.cfg
            touch /srv/watchdog
            sysctl -w net.ipv4.ip_forward=1
            umount /sys/fs/bpf
            mount -t bpf bpf /sys/fs/bpf
            """;

    /** Adds the restrictions of openSUSE's unit for Corosync to that of Debian. */
    private static final String RESTRICT_LIKE_SUSE = """
            for setting in ProtectSystem=full ProtectHome=true PrivateDevices=true ProtectHostname=true ProtectClock=true \\
                ProtectKernelTunables=true ProtectKernelModules=true ProtectKernelLogs=true ProtectControlGroups=true; do
                sed -i "/^\\[Service/a $setting" /usr/lib/systemd/system/corosync.service
            done
            """;

    @TempDir
    Path directory;

    private BootedHosts hosts;

    @BeforeEach
    void boot() throws Exception {
        Packages.assumeInstalled("/usr/bin/systemd-nspawn", "/usr/bin/rpm", "/usr/sbin/corosync", "/usr/sbin/nft");
        hosts = new BootedHosts(
                directory,
                "BOOTED_HOSTS=alpha=10.77.0.1",
                "SYSTEMD_NSPAWN_API_VFS_WRITABLE=network",
                "BOOTED_OPTIONS=--capability=CAP_IPC_LOCK,CAP_BPF,CAP_PERFMON --system-call-filter=bpf --tmpfs=/sys/fs/bpf");
        Optional<String> reason = hosts.boot();
        assumeTrue(reason.isEmpty(), () -> "skipped: " + reason.orElse(""));
        hosts.write(HOST, "etc/corosync/corosync.conf", CONFIGURATION);
    }

    @AfterEach
    void end() throws Exception {
        if (hosts != null) {
            hosts.end();
        }
    }

    @Test
    void featuresWorkInSandboxAndRemovalRestoresDaemon() throws Exception {
        shell(PREPARATION);
        shell(RESTRICT_LIKE_SUSE);
        hosts.write(HOST, "srv/application", APPLICATION);
        hosts.write(HOST, "etc/corosync/corosync.conf", CONFIGURATION + FEATURES);
        install(FULL, "1.0");
        shell("rpm --verify --nodeps carousel; systemctl start corosync");
        awaitOutput("ps -ww -o args -C corosync", "-Dfrom=sysconfig");
        shell("systemd-analyze security --threshold=55 corosync");

        // A host without real-time CPU time, or with one CPU, gives the highest ordinary priority instead.
        awaitOutput("ps -L -o class,nice -p $(pidof corosync)", "RR|TS +-20");
        awaitOutput("cat /proc/$(pidof corosync)/status", "VmLck:\\s+[1-9]");
        awaitOutput("stat -c %s /srv/watchdog", "[1-9]");
        awaitOutput("ip address show noz0", "10.9.0.1/24");
        awaitOutput("nft list ruleset", "10.77.0.12");
        awaitOutput("ip link show eth0", "prog/xdp");
        awaitOutput("ls /sys/fs/bpf", "carousel-");
        awaitOutput("cat /srv/events", "quorate");
        awaitOutput("runuser -u nobody -- corosync-cmapctl totem.cluster_name", "sandbox");
        awaitOutput("pgrep -a -u www-data", "sleep 600");
        awaitOutput("cat /srv/report", "end");
        assertEquals("/etc is read-only\n/usr is read-only\nnobody\nchroot\nno mount\nend\n", shell("cat /srv/report"));
        shell("carousel sam stop other");
        awaitOutput("pgrep -c -u www-data", "^0");

        hosts.write(HOST, "etc/corosync/corosync.conf", CONFIGURATION);
        String node = shell("pidof corosync");
        shell("rpm --erase carousel");
        assertEquals(node, shell("pidof corosync"));
        // Only Carousel's unit exempts this command from ProtectSystem.
        shell("rm /etc/systemd/system/corosync.service.d/own.conf; systemctl daemon-reload");
        shell("systemctl restart corosync");
        assertEquals("/usr/sbin/corosync\n", shell("readlink /proc/$(pidof corosync)/exe"));
        assertEquals("no\n", shell("systemctl show -P LockPersonality corosync"));
        assertTrue(shell("cat /srv/watchdog").endsWith("V"), "the node stopped cleanly");
        assertFalse(Files.exists(hosts.file(HOST, "usr/share/carousel")));
    }

    @Test
    @Soak.Packaging
    void runningEngineKeepsWorkingUntilItIsRestarted() throws Exception {
        shell("systemctl start corosync");
        String daemon = shell("pidof corosync");
        install(Packages.withJarVersion(FULL, "0.0.1", directory.resolve("older")), "1.0");
        assertEquals(daemon, shell("pidof corosync"));
        shell("systemctl restart corosync; echo -Dmine=kept >> /etc/carousel/jvm.options");
        String node = shell("pidof corosync");
        install(FULL, "1.1");
        assertEquals("carousel-1.1+full-1.noarch\n", shell("rpm --query carousel"));
        awaitOutput("carousel cluster status", "needs a restart, because Carousel was updated");

        // These sections need bundles that the node has not started yet, and whose jars are gone.
        String services = """
                sam {
                    application {
                        name: shop
                        command: sleep 600
                    }
                }
                maglev {
                    floating.shop.addr: 10.77.0.100
                }
                """;
        hosts.write(HOST, "etc/corosync/corosync.conf", CONFIGURATION + services.replace("10.77.0.100", "none"));
        assertNotEquals(0, hosts.run(HOST, "systemctl", "reload", "corosync").status());
        hosts.write(HOST, "etc/corosync/corosync.conf", CONFIGURATION + services);
        shell("systemctl reload corosync");
        awaitOutput("pgrep -a sleep", "sleep 600");
        awaitOutput("ip address", "10.77.0.100");
        assertEquals(node, shell("pidof corosync"));

        shell("systemctl stop corosync");
        assertEquals("success\n", shell("systemctl show -P Result corosync"));
        shell("systemctl start corosync");
        awaitOutput("ps -ww -o args -C corosync", "-Dmine=kept.*classes.jsa.*shared-jar.*bundle-cache");
    }

    private void install(Path distribution, String version) throws Exception {
        Packages.build(distribution, "full", version, hosts.file(HOST, "root/carousel.rpm"));
        String output = shell("rpm --upgrade --nodeps /root/carousel.rpm 2>&1");
        assertFalse(output.contains("failed"), output);
    }

    private String shell(String script) throws Exception {
        return hosts.done(HOST, "sh", "-ec", script);
    }

    private void awaitOutput(String script, String pattern) throws Exception {
        Await.untilAsserted(script + " prints " + pattern, () -> {
            ProgramRun run = hosts.run(HOST, "sh", "-c", script);
            assertTrue(Pattern.compile(pattern).matcher(run.output()).find(), run::toString);
        });
    }
}
