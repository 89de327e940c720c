package carousel.embedded.internal.members;

import carousel.api.internal.LoopbackAddresses;
import carousel.embedded.internal.LibraryLog;
import carousel.embedded.internal.NameAddresses;
import carousel.framework.ConfigurationText.Member;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Determines which member this application is. If a machine has the addresses of several members, each application
 * takes the first free one. It claims the address by binding the TCP socket of {@link ListExchange}, and holds the socket
 * until the node stops.
 *
 * @param server the bound socket, or null if it could not be bound
 */
public record LocalMember(Member member, @Nullable ServerSocket server) {
    private static final Logger LOG = LibraryLog.LOGGER;
    private static final long RETRY_MILLIS = 500;

    /**
     * Finds the local member. While a host name may still get an address of this machine, blocks until the timeout.
     *
     * @param wanted the member's first address, or null for any address of this machine
     * @param listPort the TCP port on which the node serves its member list
     * @throws IllegalStateException if no member matches, or all matching addresses are in use
     */
    public static LocalMember find(
            List<Member> members, @Nullable String wanted, int port, int listPort, Duration timeout) {
        List<Member> candidates = members.stream()
                .filter(member -> wanted == null || member.name().equals(wanted))
                .toList();
        if (wanted != null && candidates.isEmpty()) {
            throw new IllegalStateException("The local address " + wanted
                    + " is not the first address of any member, expected one of " + names(members) + ".");
        }
        if (wanted != null && !isHostName(wanted) && localAddress(wanted) == null) {
            return new LocalMember(candidates.get(0), null); // The node binds the address when an interface gets it.
        }
        Map<Member, InetAddress> local = awaitLocal(candidates, timeout);
        for (Map.Entry<Member, InetAddress> entry : local.entrySet()) {
            InetSocketAddress listAddress = LoopbackAddresses.usable(entry.getValue(), listPort);
            try {
                return new LocalMember(
                        entry.getKey(),
                        claim(listAddress, local.size() > 1 ? LoopbackAddresses.usable(entry.getValue(), port) : null));
            } catch (IOException e) {
                if (local.size() == 1) {
                    LOG.warn(
                            "Cannot listen on TCP {}: {}. Other nodes cannot fetch the member list from this node",
                            listAddress,
                            e.getMessage());
                    return new LocalMember(entry.getKey(), null);
                }
            }
        }
        throw new IllegalStateException("Port " + port + " is in use at each of this machine's addresses "
                + names(local.keySet()) + ". Stop one of the nodes or choose another port.");
    }

    /**
     * Returns the members that have an address of this machine. If a member is named after this machine, waits for that
     * member: an outdated DNS record could otherwise give the node the identity of the address's previous owner.
     */
    private static Map<Member, InetAddress> awaitLocal(List<Member> candidates, Duration timeout) {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        String machine = firstLabel(hostName());
        List<Member> namesakes = candidates.stream()
                .filter(member ->
                        isHostName(member.name()) && firstLabel(member.name()).equalsIgnoreCase(machine))
                .toList();
        List<Member> awaited = namesakes.isEmpty() ? candidates : namesakes;
        for (int attempt = 0; ; attempt++) {
            Map<Member, InetAddress> local = localAmong(awaited);
            if (!local.isEmpty()) {
                // Other members can share the machine, but a second name for the same address is an outdated record.
                localAmong(candidates.stream()
                                .filter(member -> !awaited.contains(member))
                                .toList())
                        .forEach((member, address) -> {
                            if (!local.containsValue(address)) {
                                local.put(member, address);
                            }
                        });
                return local;
            }
            if (System.nanoTime() - deadlineNanos >= 0
                    || awaited.stream().noneMatch(member -> isHostName(member.name()))) {
                throw new IllegalStateException("This machine has none of the addresses " + names(awaited)
                        + ". Add one of its addresses to the members, or select its member with NodeBuilder.localAddress."
                        + (candidates.size() == 1
                                        && isHostName(candidates.get(0).name())
                                ? " If that is the name of a service, it cannot be a member. " + NameAddresses.ADVICE
                                : ""));
            }
            if (attempt == 0) {
                LOG.warn("Waiting until a name resolves to an address of this machine: {}", names(awaited));
            }
            try {
                Thread.sleep(RETRY_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("Interrupted while waiting for the node's host name.", e);
            }
        }
    }

    private static Map<Member, InetAddress> localAmong(List<Member> members) {
        Map<Member, InetAddress> local = new LinkedHashMap<>();
        for (Member member : members) {
            InetAddress address = localAddress(member.name());
            if (address != null) {
                local.put(member, address);
            }
        }
        return local;
    }

    private static @Nullable InetAddress localAddress(String name) {
        List<InetAddress> local = NameAddresses.of(name).local();
        return local.isEmpty() ? null : local.get(0);
    }

    /** @param udpAddress an address that must be free too, or null */
    private static ServerSocket claim(InetSocketAddress address, @Nullable InetSocketAddress udpAddress)
            throws IOException {
        ServerSocket server = new ServerSocket();
        try {
            server.bind(address);
            if (udpAddress != null) {
                // This bind fails if a Corosync daemon or another node already uses the UDP port.
                new DatagramSocket(udpAddress).close();
            }
            return server;
        } catch (IOException e) {
            server.close();
            throw e;
        }
    }

    /** Returns this machine's host name without asking DNS, or an empty string if it is unknown. */
    public static String hostName() {
        try {
            return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
        } catch (IOException e) {
            return Objects.requireNonNullElse(System.getenv("HOSTNAME"), "");
        }
    }

    static boolean isHostName(String address) {
        return address.indexOf(':') < 0 && address.chars().anyMatch(Character::isLetter);
    }

    private static String firstLabel(String name) {
        return name.split("\\.", 2)[0];
    }

    private static String names(Collection<Member> members) {
        return members.stream().map(Member::name).collect(Collectors.joining(", "));
    }

    /** Closes the TCP socket that reserves the address, so that another node can use the address. */
    public void release() {
        try {
            if (server != null) {
                server.close();
            }
        } catch (IOException e) {
            LOG.warn("Cannot close {}: {}", server, e.toString());
        }
    }
}
