package carousel.cluster.internal.store;

import carousel.api.crypto.CryptoSettings;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The contents of the files that {@code satellites.secretfile} and {@code extra_secretfile} name. They accompany a
 * revision between servers, but are not part of it, so no witness, state file, history or backup has them.
 *
 * @param byFile the content of each file, by its absolute path
 */
public record JoinSecrets(Map<String, Bytes> byFile) implements ClusterCodec.Writer {
    public static final JoinSecrets NONE = new JoinSecrets(Map.of());

    private static final List<String> KEYS = List.of("satellites.secretfile", "satellites.extra_secretfile");

    /** The line of corosync.conf that names a file. */
    private record Setting(ConfigText.Section section, String key, String file) {}

    public JoinSecrets {
        byFile = Map.copyOf(byFile);
    }

    /** Returns the files that a configuration names, {@code secretfile} first. */
    public static List<String> files(ConfigText text) {
        return settings(text).map(Setting::file).toList();
    }

    private static Stream<Setting> settings(ConfigText text) {
        return KEYS.stream().flatMap(key -> setting(text, key).stream()).filter(setting -> isAbsolute(setting.file()));
    }

    private static Optional<Setting> setting(ConfigText text, String fullKey) {
        Setting last = null;
        int lastLine = -1;
        for (ConfigText.Section section : text.sections()) {
            String prefix = section.path().isEmpty() ? "" : section.path() + ".";
            for (ConfigText.Item item : fullKey.startsWith(prefix) ? section.items() : List.<ConfigText.Item>of()) {
                if (item.line() > lastLine && fullKey.equals(prefix + item.key())) {
                    last = new Setting(section, item.key(), item.value());
                    lastLine = item.line();
                }
            }
        }
        return Optional.ofNullable(last);
    }

    /** A relative path depends on the working directory, which differs between a node and {@code join}. */
    private static boolean isAbsolute(String file) {
        try {
            return Path.of(file).isAbsolute();
        } catch (InvalidPathException e) {
            return false;
        }
    }

    /** Returns the configuration with another path instead of one of its {@link #files}. */
    public static ConfigText withFile(ConfigText text, String file, Path replacement) {
        ConfigText result = text;
        for (Setting setting :
                settings(text).filter(each -> each.file().equals(file)).toList()) {
            result = result.with(setting.section(), setting.key(), replacement.toString());
        }
        return result;
    }

    /** Reads this node's files for a revision. It omits unusable ones, which the validation of the section reports. */
    public static JoinSecrets load(MemberDisk disk, Revision revision) {
        Map<String, Bytes> secrets = new HashMap<>();
        for (String file : files(revision.text())) {
            content(disk, file)
                    .filter(secret -> secret.length() >= CryptoSettings.MIN_KEY_BYTES)
                    .filter(secret -> !secret.equals(revision.key()))
                    .ifPresent(secret -> secrets.put(file, secret));
        }
        return new JoinSecrets(secrets);
    }

    /** Returns the part of a file that a parent uses. */
    private static Optional<Bytes> content(MemberDisk disk, String file) {
        try {
            return Optional.ofNullable(disk.read(Path.of(file)))
                    .map(all -> Arrays.copyOf(all.array(), Math.min(all.length(), CryptoSettings.MAX_KEY_BYTES)))
                    .map(Bytes::new);
        } catch (ClusterException e) {
            return Optional.empty();
        }
    }

    /** Returns those of the secrets that a configuration names, and whose files do not exist on this node. */
    public JoinSecrets missingOn(MemberDisk disk, ConfigText text) {
        List<String> named = files(text);
        return where(file -> named.contains(file) && isAbsent(disk, file));
    }

    private static boolean isAbsent(MemberDisk disk, String file) {
        try {
            return disk.read(Path.of(file)) == null;
        } catch (ClusterException e) {
            return false;
        }
    }

    /** Returns the files that both have, but with different contents. */
    public List<String> conflictsWith(JoinSecrets other) {
        return byFile.entrySet().stream()
                .filter(own -> !own.getValue().equals(other.byFile.getOrDefault(own.getKey(), own.getValue())))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    private JoinSecrets where(Predicate<String> condition) {
        Map<String, Bytes> kept = new HashMap<>(byFile);
        kept.keySet().removeIf(condition.negate());
        return new JoinSecrets(kept);
    }

    public boolean isEmpty() {
        return byFile.isEmpty();
    }

    @Override
    public void write(DataOutputStream out) throws IOException {
        List<ClusterCodec.Writer> entries = new ArrayList<>();
        byFile.forEach((file, secret) -> entries.add(data -> {
            ClusterCodec.writeBytes(data, Bytes.of(file));
            ClusterCodec.writeBytes(data, secret);
        }));
        ClusterCodec.writeList(out, entries);
    }

    /** Reads the last field of a message, which release 0.8.0 omits. */
    public static JoinSecrets read(DataInputStream in) throws IOException {
        Map<String, Bytes> secrets = new HashMap<>();
        for (int left = ClusterCodec.hasExtension(in) ? in.readUnsignedShort() : 0; left > 0; left--) {
            secrets.put(ClusterCodec.readText(in), ClusterCodec.readBytes(in, CryptoSettings.MAX_KEY_BYTES));
        }
        return new JoinSecrets(secrets);
    }
}
