package carousel.config.internal.host;

import carousel.api.internal.os.HostNames;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;

/** Implements {@link HostSystem} for the machine that this JVM runs on. */
public final class LocalHostSystem implements HostSystem {
    /** Holds the name that uname reports, even inside a UTS namespace. */
    private static final Path KERNEL_HOST_NAME = Path.of("/proc/sys/kernel/hostname");

    private final HostNames jvm = new JvmHostNames();

    @Override
    public String hostName() {
        try {
            return Files.readString(KERNEL_HOST_NAME).strip();
        } catch (IOException e) {
            return lookedUpHostName();
        }
    }

    private static String lookedUpHostName() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            return "localhost";
        }
    }

    @Override
    public List<InetAddress> localAddresses() {
        try {
            return NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .map(LocalHostSystem::withoutName)
                    .toList();
        } catch (SocketException e) {
            return List.of();
        }
    }

    private static InetAddress withoutName(InetAddress address) {
        try {
            return JvmHostNames.withoutName(address);
        } catch (UnknownHostException e) {
            throw new IllegalStateException(
                    "A local network address has an invalid length of " + address.getAddress().length + " bytes", e);
        }
    }

    @Override
    public HostNames names() {
        return jvm;
    }

    @Override
    public OptionalLong userId(String name) {
        return lookUp(Path.of("/etc/passwd"), name);
    }

    @Override
    public OptionalLong groupId(String name) {
        return lookUp(Path.of("/etc/group"), name);
    }

    private static OptionalLong lookUp(Path database, String name) {
        try {
            for (String line : Files.readAllLines(database, StandardCharsets.ISO_8859_1)) {
                String[] fields = line.split(":", -1);
                if (fields.length > 2 && !name.isEmpty() && fields[0].equals(name)) {
                    return OptionalLong.of(Long.parseLong(fields[2]));
                }
            }
        } catch (IOException | NumberFormatException e) {
            return OptionalLong.empty();
        }
        return OptionalLong.empty();
    }
}
