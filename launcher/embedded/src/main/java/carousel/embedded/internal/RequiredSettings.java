package carousel.embedded.internal;

import carousel.api.config.ClusterConfiguration;
import carousel.api.crypto.CryptoSettings;
import carousel.api.internal.os.JvmResolver;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * Rejects a start that could lose data or admit an unauthenticated peer, unless the application has asked for that.
 * There is no default directory, because it would vanish with a container. Each message has the line that fixes the
 * start.
 */
public final class RequiredSettings {
    private RequiredSettings() {}

    /** Throws {@link IllegalStateException} unless exactly one of the two settings is made. */
    public static void checkStorage(@Nullable Path dataDirectory, boolean isInMemory) {
        if (dataDirectory == null && !isInMemory) {
            throw new IllegalStateException("The node has no data directory, so a restart of the members would lose all"
                    + " locks, maps and counters. Add .dataDirectory(Path.of(\"/var/lib/NAME\")) to the builder, or"
                    + " carousel.data-directory=/var/lib/NAME in Spring Boot. If the data may be lost, add"
                    + " .inMemory() or carousel.in-memory=true instead.");
        }
        if (dataDirectory != null && isInMemory) {
            throw new IllegalStateException("The node has the data directory " + dataDirectory + ", but is also to run"
                    + " in memory. Remove .inMemory() from the builder, or carousel.in-memory=true in Spring Boot."
                    + " To run in memory in one profile, set carousel.data-directory to an empty value there.");
        }
    }

    /**
     * Throws {@link IllegalStateException} unless a builder's node has a key or needs none. May block on a name server.
     *
     * @param addresses the addresses or host names of all members, or null if further members can be anywhere
     */
    public static void checkKey(boolean hasKey, boolean isUnencrypted, @Nullable Collection<String> addresses) {
        if (hasKey && isUnencrypted) {
            throw new IllegalStateException("The node has a key, but is also to run unencrypted. Remove .unencrypted()"
                    + " from the builder, or carousel.unencrypted=true in Spring Boot.");
        }
        if (!hasKey
                && !isUnencrypted
                && (addresses == null || !addresses.stream().allMatch(RequiredSettings::isLoopback))) {
            throw new IllegalStateException("The node has no key, so any machine with a member's address could read and"
                    + " change its data. Add .sharedSecret(Path.of(\"/etc/NAME/authkey\")) to the builder, or"
                    + " carousel.shared-secret-file=/etc/NAME/authkey in Spring Boot. Create that file once with"
                    + " \"openssl rand -out authkey 128\", and copy it to all members. To join members that have no"
                    + " key, add .unencrypted() or carousel.unencrypted=true instead.");
        }
    }

    private static boolean isLoopback(String address) {
        try {
            return JvmResolver.addresses(address).stream().allMatch(InetAddress::isLoopbackAddress);
        } catch (UnknownHostException e) {
            return false;
        }
    }

    /** Throws {@link IllegalStateException} unless a configuration file has encryption or needs none. */
    public static void checkKey(ClusterConfiguration file) {
        CryptoSettings crypto = file.knet().crypto();
        boolean isEncrypted = (crypto != null && !crypto.cipher().equals("none"))
                || file.interfaces().values().stream()
                        .allMatch(link -> link.transport().equals("tls"));
        boolean isLoopback = file.nodes().stream()
                .flatMap(node -> node.addresses().values().stream())
                .allMatch(InetAddress::isLoopbackAddress);
        if (!isEncrypted && !isLoopback) {
            throw new IllegalStateException("The configuration " + file.file() + " has no encryption, so other machines"
                    + " could read the node's data. Add \"secauth: on\" to its section totem on all members, remove"
                    + " any \"crypto_cipher: none\", and give them the same key file. To join members without"
                    + " encryption, add .unencrypted() to the builder instead.");
        }
    }
}
