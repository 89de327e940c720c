package carousel.itests.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.BootedHosts;
import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.Soak;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Makes installations, upgrades and removals of the Debian package fail, and checks that the host keeps a working engine. */
@Soak.Packaging
class PackageFailureIT {
    private static final String HOST = "alpha";
    private static final String DAEMON = "/usr/sbin/corosync";
    private static final String NODE = "/usr/share/carousel/lib/";
    private static final String PREVIOUS_NODE = "/usr/share/carousel-previous/lib/";
    private static final String CONFIGURATION = """
            totem {
                version: 2
                cluster_name: failures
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
            """;
    private static final String FEATURES = """
            sam {
                application {
                    name: shop
                    command: sleep 600
                }
            }
            maglev {
                floating.web.addr: 10.77.0.100
            }
            """;

    /** The unit "client" stands for Pacemaker. While /srv/break exists, only the installed release fails to start. */
    private static final String PREPARATION = """
            mkdir -p /etc/systemd/system/corosync.service.d
            cd /etc/systemd/system
            printf '[Unit]\\nRequires=corosync.service\\nAfter=corosync.service\\n[Service]\\nExecStart=sleep 900\\n' > client.service
            printf '[Service]\\nExecStartPre=sh /srv/before-start\\n' > corosync.service.d/own.conf
            echo '! { [ -e /srv/break ] && systemctl show -p ExecStart corosync | grep -q share/carousel/bin; }' > /srv/before-start
            rm -f /var/lib/man-db/auto-update
            systemctl daemon-reload
            systemctl disable corosync
            systemctl start client
            """;

    /** It leaves out the start-up caches, which take most of the time. */
    private static final String INSTALL = "dpkg --path-exclude=/usr/share/carousel/bin/carousel-archive --install ";

    private static final String REMOVE = "dpkg --remove carousel";
    private static final String ENVIRONMENT_FILE = "/etc/default/corosync";

    @TempDir
    Path directory;

    private BootedHosts hosts;

    @AfterEach
    void end() throws Exception {
        if (hosts != null) {
            hosts.end();
        }
    }

    @Test
    void debianPackageKeepsAnEngine() throws Exception {
        boot(new BootedHosts(directory, "BOOTED_HOSTS=alpha=10.77.0.1"), "1.0", "1.1");
        failAtEveryStep();
    }

    @Test
    void needrestartDoesNotRestartTheNode() throws Exception {
        Packages.assumeInstalled("/usr/sbin/needrestart");
        boot(new BootedHosts(directory, "BOOTED_HOSTS=alpha=10.77.0.1"), "1.0");
        shell(install("1.0"));
        String node = process();
        shell("cd $(dirname $(readlink /proc/" + node + "/exe))/../lib; cp libjava.so new; mv new libjava.so");
        String report = shell("needrestart -r a -l 2>&1");
        assertTrue(report.matches("(?s).*deferred:.*corosync.service.*"), report);
        assertEquals(node, process());
    }

    @Test
    void debian13KeepsAnEngine() throws Exception {
        boot(Packages.debian13(directory, "BOOTED_HOSTS=alpha=10.77.0.1"), "1.0", "1.1");
        failAtEveryStep();
    }

    @Test
    void findsJava25BesideAnOlderDefault() throws Exception {
        boot(Packages.debian13(directory, "BOOTED_HOSTS=alpha=10.77.0.1"), "1.0");
        shell(install("1.0"));
        shell("apt-get --yes install /var/cache/openjdk-21-jre-headless_*.deb");
        shell("update-alternatives --set java /usr/lib/jvm/java-21-openjdk-*/bin/java");
        shell("systemctl restart corosync");
        assertEngine(NODE);
        assertTrue(shell("readlink /proc/$(pidof corosync)/exe").contains("java-25"));
    }

    @Test
    void installsOnAStoppedHostUnlessThatBreaksAWorkingConfiguration() throws Exception {
        boot(new BootedHosts(directory, "BOOTED_HOSTS=alpha=10.77.0.1"), "1.0");
        shell("systemctl stop corosync");
        configure(CONFIGURATION + FEATURES.replace("command:", "comand:"));
        assertFails(install("1.0"), "comand");
        shell("systemctl start client");
        shell(REMOVE);
        assertEngine(DAEMON);
        assertNothingIsLeft();

        shell("systemctl stop corosync; rm /etc/corosync/corosync.conf");
        assertTrue(shell(install("1.0")).contains("no usable configuration"));
        configure(CONFIGURATION);
        shell("systemctl start client");
        assertEngine(NODE);
    }

    private void failAtEveryStep() throws Exception {
        String daemon = process();
        ProgramRun rejected = run("setarch linux32 " + install("1.0"));
        assertNotEquals(0, rejected.status());
        assertTrue(rejected.errors().contains("needs 64-bit Linux"), rejected::toString);
        assertNothingIsLeft();

        shell("echo 'CAROUSEL_OPTS = -Dsite=north -Dos.arch=arm' > " + ENVIRONMENT_FILE);
        assertFails(install("1.0"), "native code of JNA does not load");
        assertEquals(daemon, process());
        hosts.reboot(HOST);
        shell("systemctl start client; : > " + ENVIRONMENT_FILE);
        assertEngine(DAEMON);

        assertFailedRestartRestores("1.0", DAEMON);
        // The check must not compete with the running node for this port.
        shell("echo CAROUSEL_OPTS=-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,address=127.0.0.1:8000 > "
                + ENVIRONMENT_FILE);
        shell(install("1.0"));
        assertEngine(NODE);

        String node = process();
        shell("echo -XX:+NoSuchOption >> /etc/carousel/jvm.options");
        assertFails(install("1.1"), "NoSuchOption");
        shell("sed -i /NoSuchOption/d /etc/carousel/jvm.options");
        configure(CONFIGURATION.replace("corosync_votequorum", "votequorum"));
        assertFails(install("1.1"), "would fail to start");
        assertEquals(node, process());
        configure(CONFIGURATION);
        assertFailedRestartRestores("1.1", PREVIOUS_NODE);
        shell(install("1.1"));
        assertEngine(NODE);

        node = process();
        configure(
                CONFIGURATION.replace("version: 2", "version: 2\ninterface {\nlinknumber: 0\nknet_transport: tcp\n}"));
        ProgramRun refused = run(REMOVE);
        assertNotEquals(0, refused.status());
        assertTrue(refused.errors().contains("links with the transport tcp"), refused::toString);
        assertEquals(node, process());

        configure(CONFIGURATION + FEATURES);
        String removal = shell(REMOVE + " 2>&1");
        assertTrue(removal.contains("singleton shop") && removal.contains("floating address 10.77.0.100"), removal);
        assertEngine(DAEMON);
        assertNothingIsLeft();
    }

    private void assertFailedRestartRestores(String version, String engine) throws Exception {
        shell("touch /srv/break");
        assertFails(install(version), "runs the previous engine again");
        assertEngine(engine);
        shell("rm /srv/break");
    }

    private void assertFails(String command, String message) throws Exception {
        ProgramRun run = run(command);
        assertTrue(run.errors().contains(message), run::toString);
        assertNotEquals(0, run.status(), run::toString);
    }

    private void assertEngine(String path) throws Exception {
        String commandLine = shell("cat /proc/" + process() + "/cmdline");
        assertTrue(commandLine.contains(path), commandLine);
        // This waits for a restart of the unit that is in progress, but fails if the unit is stopped.
        shell(
                "while [ -n \"$(systemctl list-jobs --no-legend client.service)\" ]; do sleep 0.1; done; systemctl is-active client");
        assertTrue(shell("corosync-quorumtool -s").matches("(?s).*Quorate: +Yes.*"));
    }

    private void assertNothingIsLeft() {
        for (String path : new String[] {
            "usr/share/carousel", "usr/share/carousel-previous", "etc/systemd/system.control/corosync.service.d"
        }) {
            assertFalse(Files.exists(hosts.file(HOST, path)), path);
        }
    }

    private void boot(BootedHosts booted, String... versions) throws Exception {
        Packages.assumeInstalled("/usr/bin/systemd-nspawn", DAEMON);
        hosts = booted;
        Optional<String> reason = hosts.boot();
        assumeTrue(reason.isEmpty(), () -> "skipped: " + reason.orElse(""));
        for (String version : versions) {
            Packages.buildFull(version, hosts.file(HOST, "root/carousel-" + version + ".deb"));
        }
        configure(CONFIGURATION);
        shell(PREPARATION);
    }

    private void configure(String text) throws Exception {
        hosts.write(HOST, "etc/corosync/corosync.conf", text);
    }

    private String install(String version) {
        return INSTALL + "/root/carousel-" + version + ".deb";
    }

    private String process() throws Exception {
        return shell("pidof corosync").strip();
    }

    private ProgramRun run(String script) throws Exception {
        return hosts.run(HOST, "sh", "-ec", script);
    }

    private String shell(String script) throws Exception {
        return hosts.done(HOST, "sh", "-ec", script);
    }
}
