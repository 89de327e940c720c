package carousel.knet.internal.endpoint;

import carousel.api.internal.config.AddressText;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.NetworkInterface;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;

/**
 * Looks up interfaces in the operating system, without caching. Only interfaces with an IPv6 address are found. Linux
 * lists them all in one file, whereas the JDK makes several calls per interface, which is slow with hundreds of
 * interfaces.
 */
public final class SystemInterfaceNumbers implements InterfaceNumbers {
    private static final Path ADDRESSES = Path.of("/proc/net/if_inet6");

    @Override
    public int of(Inet6Address address) {
        try {
            return of(address, Files.readAllLines(ADDRESSES, StandardCharsets.ISO_8859_1));
        } catch (IOException e) {
            return ofJdk(address);
        }
    }

    /**
     * Returns the index of an address's interface, or 0 if there is none.
     *
     * @param lines the lines of /proc/net/if_inet6: address, interface index, prefix length, scope, flags and interface
     *     name, with numbers in hexadecimal
     */
    public static int of(Inet6Address address, List<String> lines) {
        String wanted = AddressText.interfaceOf(address);
        if (wanted.isEmpty() && address.getScopeId() != 0) {
            return address.getScopeId();
        }
        String digits = HexFormat.of().formatHex(address.getAddress());
        for (String line : lines) {
            String[] fields = line.trim().split(" +", -1);
            if (fields.length == 6 && (wanted.isEmpty() ? fields[0].equals(digits) : fields[5].equals(wanted))) {
                return Integer.parseInt(fields[1], 16);
            }
        }
        return number(wanted);
    }

    private static int ofJdk(Inet6Address address) {
        String wanted = AddressText.interfaceOf(address);
        try {
            NetworkInterface found =
                    wanted.isEmpty() ? NetworkInterface.getByInetAddress(address) : NetworkInterface.getByName(wanted);
            return found == null ? number(wanted) : found.getIndex();
        } catch (IOException e) {
            return 0;
        }
    }

    /** Parses a numeric interface index. Returns 0 for an interface name. */
    private static int number(String text) {
        try {
            return Math.max(0, Integer.parseInt(text));
        } catch (NumberFormatException e) {
            return 0;
        }
    }
}
