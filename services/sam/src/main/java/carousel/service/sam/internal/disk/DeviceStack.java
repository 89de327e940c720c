package carousel.service.sam.internal.disk;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** A block device and all devices below it, according to sysfs. Reading that does not wait for a disk. */
public final class DeviceStack {
    private static final int SECTOR_BYTES = 512;
    private static final String VOLUME_PREFIX = "LVM-";
    private static final Pattern MULTIPATH_OR_PARTITION = Pattern.compile("(part\\d+-)?mpath-.*");

    /** LVM reserves these endings for the internal volumes of each feature. */
    private static final Map<Pattern, String> VOLUME_FEATURES = Map.of(
            Pattern.compile(".*_tdata"), "an LVM thin pool",
            Pattern.compile(".*_w?corig"), "an LVM cache",
            Pattern.compile(".*_[rm]image_\\d+"), "LVM RAID",
            Pattern.compile(".*_vdata"), "VDO");

    /** One device. The last two values are empty unless it belongs to the device mapper. */
    private record Layer(String kernelName, String mapperName, String uuid) {}

    private final List<Layer> layers = new ArrayList<>();
    private final long sizeBytes;

    /** Reads the stack from a device's directory in sysfs. It is empty if that does not exist. */
    public DeviceStack(Path entry) {
        String sectors = read(entry.resolve("size"));
        sizeBytes = sectors.matches("\\d{1,16}") ? Long.parseLong(sectors) * SECTOR_BYTES : 0;
        add(entry);
    }

    /** Reads the stack of a device in {@code /dev}. */
    public static DeviceStack of(String device) {
        String number = number(device);
        return new DeviceStack(Path.of("/sys/dev/block", number.isEmpty() ? "absent" : number));
    }

    /** Returns MAJOR:MINOR, or an empty string if the device does not exist. */
    public static String number(String device) {
        try {
            long number = (Long) Files.getAttribute(Path.of(device), "unix:rdev");
            return ((number >> 8) & 0xfff) + ":" + ((number & 0xff) | ((number >> 12) & 0xfff00));
        } catch (IOException | InvalidPathException e) {
            return "";
        }
    }

    private void add(Path entry) {
        Path device;
        try {
            device = entry.toRealPath();
        } catch (IOException e) {
            return; // it has just been removed
        }
        if (Files.exists(device.resolve("partition"))) {
            device = device.resolveSibling("");
        }
        layers.add(new Layer(
                String.valueOf(device.getFileName()),
                read(device.resolve("dm/name")),
                read(device.resolve("dm/uuid"))));
        File[] lower = device.resolve("slaves").toFile().listFiles();
        for (File each : lower == null ? new File[0] : lower) {
            add(each.toPath());
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1).strip();
        } catch (IOException e) {
            return "";
        }
    }

    /** Returns the size as this host's kernel knows it, or 0 if the device is absent. */
    public long sizeBytes() {
        return sizeBytes;
    }

    /**
     * Returns the paths of the active logical volumes, from the top. There are several if the volume has a snapshot, a
     * pool or a mirror, as during {@code pvmove}.
     */
    public List<String> volumes() {
        return layers.stream()
                .filter(layer -> layer.uuid().startsWith(VOLUME_PREFIX))
                .map(layer -> "/dev/mapper/" + layer.mapperName())
                .toList();
    }

    public boolean hasDrbd() {
        return layers.stream().anyMatch(layer -> layer.kernelName().startsWith("drbd"));
    }

    /** Names the layers that keep state on a host, which a move or a failover does not carry over. DRBD is left out. */
    public Set<String> unsupportedLayers() {
        Set<String> names = new TreeSet<>();
        layers.forEach(layer -> unsupported(layer).ifPresent(names::add));
        return names;
    }

    private static Optional<String> unsupported(Layer layer) {
        String uuid = layer.uuid();
        if (layer.kernelName().startsWith("md")) {
            return Optional.of("MD RAID (/dev/" + layer.kernelName() + ")");
        }
        if (layer.kernelName().startsWith("bcache")) {
            return Optional.of("bcache (/dev/" + layer.kernelName() + ")");
        }
        if (uuid.startsWith(VOLUME_PREFIX)) {
            return VOLUME_FEATURES.entrySet().stream()
                    .filter(feature ->
                            feature.getKey().matcher(layer.mapperName()).matches())
                    .map(Map.Entry::getValue)
                    .findAny();
        }
        if (layer.mapperName().isEmpty() || MULTIPATH_OR_PARTITION.matcher(uuid).matches()) {
            return Optional.empty();
        }
        String kind = uuid.startsWith("CRYPT-") ? "dm-crypt" : "a mapping of the device mapper";
        return Optional.of(kind + " (/dev/mapper/" + layer.mapperName() + ")");
    }
}
