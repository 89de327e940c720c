package carousel.service.sam.internal.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeviceStackTest {
    @TempDir
    Path sysfs;

    /** Takes the layers from the top. A mapping is written as UUID:NAME, and a partition as DISK/PARTITION. */
    private DeviceStack stack(String layers) throws IOException {
        List<String> all = List.of(layers.split(" ", -1));
        Path lower = null;
        for (int i = all.size() - 1; i >= 0; i--) {
            String[] mapping = all.get(i).split(":", -1);
            Path device = Files.createDirectories(sysfs.resolve(mapping.length == 2 ? "dm-" + i : mapping[0]));
            Path whole = device;
            if (mapping.length == 2) {
                Files.writeString(Files.createDirectory(device.resolve("dm")).resolve("uuid"), mapping[0] + "\n");
                Files.writeString(device.resolve("dm/name"), mapping[1] + "\n");
            } else if (mapping[0].contains("/")) {
                Files.writeString(device.resolve("partition"), "1\n");
                whole = device.resolveSibling("");
            }
            if (lower != null) {
                Files.createSymbolicLink(
                        Files.createDirectory(whole.resolve("slaves")).resolve("lower"), lower);
            }
            lower = device;
        }
        return new DeviceStack(Objects.requireNonNull(lower));
    }

    @ParameterizedTest
    @CsvSource({
        "sda/sda1, 0, ''",
        "LVM-a:shop-data part1-mpath-36:shared-part1 mpath-36:shared sda, 1, ''",
        "LVM-a:shop-data LVM-a-real:shop-data-real vda, 2, ''",
        "LVM-a:shop-data LVM-b:shop-pvmove0 nvme0n1, 2, ''",
        "LVM-a:shop-data md0/md0p1 sda, 1, MD RAID (/dev/md0)",
        "bcache0 sda, 0, bcache (/dev/bcache0)",
        "LVM-a:shop-data LVM-b-real:shop-data_corig sda, 2, an LVM cache",
        "LVM-a:shop-data LVM-b-tpool:shop-pool-tpool LVM-c-tdata:shop-pool_tdata sda, 3, an LVM thin pool",
        "LVM-a:shop-data LVM-b:shop-data_rimage_0 sda, 2, LVM RAID",
        "CRYPT-LUKS2-a:secret LVM-a:shop-data sda, 1, dm-crypt (/dev/mapper/secret)",
        ":cached sda, 0, a mapping of the device mapper (/dev/mapper/cached)"
    })
    void namesVolumesAndUnsupportedLayers(String layers, int volumeCount, String unsupported) throws IOException {
        DeviceStack stack = stack(layers);
        assertEquals(volumeCount, stack.volumes().size());
        assertEquals(unsupported, String.join(", ", stack.unsupportedLayers()));
    }
}
