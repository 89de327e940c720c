package carousel.service.sam.internal.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReservableDiskTest {
    @TempDir
    Path sysfs;

    @BeforeEach
    void createDevices() throws IOException {
        for (String device : List.of("sda", "sdb", "sdc", "sdd", "vda", "nvme0n1", "dm-0", "dm-1", "dm-2", "dm-3")) {
            Files.createDirectories(sysfs.resolve(device + "/holders"));
        }
        for (String file : List.of(
                "sdb/sdb1/partition",
                "sdc/sdc1/partition",
                "sdc/sdc2/partition",
                "sdd/holders/dm-0",
                "dm-0/slaves/sdd",
                "dm-2/slaves/nvme0n1")) {
            write(file, "");
        }
        write("dm-0/dm/uuid", "mpath-3600");
        write("dm-1/dm/uuid", "LVM-abc");
        write("dm-2/dm/uuid", "mpath-eui.1");
        write("dm-3/dm/uuid", "part1-mpath-3600");
    }

    private void write(String file, String content) throws IOException {
        Files.createDirectories(sysfs.resolve(file).resolveSibling(""));
        Files.writeString(sysfs.resolve(file), content);
    }

    @ParameterizedTest
    @CsvSource({"sda, sda", "sdb/sdb1, sdb", "dm-0, dm-0"})
    void findsTheWholeDisk(String entry, String name) throws IOException {
        assertEquals(name, ReservableDisk.of("/dev/x", sysfs.resolve(entry)));
    }

    @ParameterizedTest
    @CsvSource({
        "nvme0n1, NVMe",
        "dm-2, NVMe",
        "vda, virtio-blk",
        "dm-1, LVM",
        "dm-3, partitions of multipath",
        "sdc/sdc1, other partitions",
        "sdd, is part of /dev/dm-0"
    })
    void rejectsOtherDevices(String entry, String reason) {
        IOException failure = assertThrows(IOException.class, () -> ReservableDisk.of("/dev/x", sysfs.resolve(entry)));
        assertTrue(String.valueOf(failure.getMessage()).contains(reason), failure::getMessage);
    }
}
