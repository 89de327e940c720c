package carousel.service.sam.internal.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.common.process.Program;
import carousel.service.sam.internal.disk.DiskProbe.State;
import carousel.service.sam.internal.disk.ProbeResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Probes an inactive volume on two loop devices with the real LVM, which gets its own lvm.conf. Needs root and lvm2. */
class VolumeProbeTest {
    /** Runs the command of systemd-run directly, with the output file that it names. */
    private static final String SYSTEMD_RUN = """
            systemd_run() {
                while [ "${1#--}" != "$1" ]; do
                    case $1 in --property=StandardOutput=file:*) fake_output=${1#*:} ;; esac
                    shift
                done
                "$@" > "$fake_output"
            }""";

    private static final List<String> OUTPUT_SETTINGS = List.of(
            "report/output_format=\"json\"",
            "report/separator=\":\"",
            "report/prefixes=1",
            "report/columns_as_rows=1",
            "report/aligned=0",
            "report/pvs_sort=\"-pv_name\" report/pvsegs_sort=\"-pv_name\"",
            "report/buffered=0",
            "report/compact_output=1",
            "report/compact_output_cols=\"dev_size\"",
            "report/two_word_unknown_device=1",
            "log/report_command_log=1 log/command_log_selection=\"all\"",
            "log/prefix=\"lvm: \"",
            "log/command_names=1",
            "log/verbose=1",
            "log/silent=1",
            "log/file=\"/dev/stdout\" log/level=7",
            "global/units=\"H\" global/suffix=1");

    @TempDir
    Path directory;

    private final List<String> loops = new ArrayList<>();

    @BeforeEach
    void createVolume() throws IOException {
        assumeTrue(
                Files.isWritable(Path.of("/dev/loop-control")) && Files.isExecutable(Path.of("/sbin/pvs")),
                "needs root, loop devices and lvm2");
        for (String file : List.of("a", "b")) {
            loops.add(shell("truncate --size 16M " + file + " && losetup --find --show " + file));
        }
        configure(loops, "");
        shell("vgcreate --setautoactivation n probed " + String.join(" ", loops)
                + " && lvcreate --activate n --zero n --extents 100%FREE --name data probed");
    }

    @AfterEach
    void detachDevices() throws IOException {
        for (String loop : loops) {
            shell("losetup --detach " + loop);
        }
    }

    private String environment() {
        return "export PATH=$PATH:/sbin LVM_SYSTEM_DIR='" + directory + "'";
    }

    private String shell(String script) throws IOException {
        Program.Result result = Programs.run(
                Program.of(List.of("sh", "-c", environment() + "; cd $LVM_SYSTEM_DIR && " + script)),
                Duration.ofMinutes(1));
        assertTrue(result.succeeded(), result::output);
        return result.output().strip();
    }

    /** Writes an lvm.conf that shows only these devices, and never uses the kernel's device mapper. */
    private void configure(List<String> devices, String settings) throws IOException {
        Files.writeString(
                directory.resolve("lvm.conf"),
                "devices/global_filter=[\"a#^(%s)$#\", \"r#.*#\"] devices/hints=\"none\" global/activation=0\n%s\n"
                        .formatted(String.join("|", devices), settings));
    }

    private ProbeResponse probe() throws Exception {
        ScriptHost host = new ScriptHost(directory, null);
        host.define(environment() + "\n" + SYSTEMD_RUN);
        host.run("disk lock", "volume", "/dev/probed/data", "");
        return ProbeResponse.parse(host.output());
    }

    private void assertSameResultWithAllSettings(List<String> devices, State expected) throws Exception {
        configure(devices, "");
        ProbeResponse plain = probe();
        assertEquals(expected, plain.reading(true).state(), plain::toString);
        assertTrue(plain.output().contains(devices.get(0)), plain::toString);
        for (String setting : OUTPUT_SETTINGS) {
            configure(devices, setting);
            assertEquals(plain, probe(), setting);
        }
    }

    @Test
    void outputSettingsDoNotChangeTheResult() throws Exception {
        assertSameResultWithAllSettings(loops, State.READABLE);
        assertSameResultWithAllSettings(loops.subList(0, 1), State.INCOMPLETE_VOLUME);
    }

    @Test
    void foreignSystemIdHidesTheVolumeUntilTheRemedyIsApplied() throws Exception {
        String otherHost = "global/system_id_source=\"lvmlocal\" local/system_id=\"other\"";
        configure(loops, otherHost);
        shell("vgchange --yes --systemid other probed");
        configure(loops, "");
        assertEquals(State.INCOMPLETE_VOLUME, probe().reading(true).state());
        configure(loops, otherHost);
        shell("vgchange --yes --systemid '' probed");
        configure(loops, "");
        assertEquals(State.READABLE, probe().reading(true).state());
    }

    @Test
    void devicesFileHidesTheVolumeUntilTheRemedyIsApplied() throws Exception {
        configure(loops, "devices/use_devicesfile=1");
        shell("mkdir devices && touch devices/system.devices");
        assertEquals(State.INCOMPLETE_VOLUME, probe().reading(true).state());
        for (String loop : loops) {
            shell("lvm lvmdevices --adddev " + loop);
        }
        assertEquals(State.READABLE, probe().reading(true).state());
    }
}
