package carousel.embedded;

import carousel.framework.ConfigurationText.Member;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Determines which member this application is. If a machine has the addresses of several members, each application
 * takes the first free one. It claims the address by binding a TCP socket, which never listens, and holds the socket
 * until the node stops.
 */
final class LocalMember {
    private final Member member;
    private final @Nullable Socket claim;

    private LocalMember(Member member, @Nullable Socket claim) {
        this.member = member;
        this.claim = claim;
    }

    /**
     * Finds the local member.
     *
     * @param wanted the member's first address, or null for any address of this machine
     * @throws IllegalStateException if no member matches, or all matching addresses are in use
     */
    static LocalMember find(List<Member> members, @Nullable String wanted, int port) {
        String all = members.stream().map(Member::name).collect(Collectors.joining(", "));
        if (wanted != null) {
            return members.stream()
                    .filter(member -> member.name().equals(wanted))
                    .findFirst()
                    .map(member -> new LocalMember(member, null))
                    .orElseThrow(() -> new IllegalStateException("The local address " + wanted
                            + " is not the first address of any member," + " expected one of " + all + "."));
        }
        List<Member> localMembers =
                members.stream().filter(member -> isLocal(member.name())).toList();
        if (localMembers.isEmpty()) {
            throw new IllegalStateException(
                    "This machine has none of the addresses " + all + ". Add one of its addresses to the members.");
        }
        if (localMembers.size() == 1) {
            return new LocalMember(localMembers.get(0), null);
        }
        for (Member member : localMembers) {
            Socket claim = claim(member.name(), port);
            if (claim != null) {
                return new LocalMember(member, claim);
            }
        }
        throw new IllegalStateException("Port " + port + " is in use at each of this machine's addresses "
                + localMembers.stream().map(Member::name).collect(Collectors.joining(", "))
                + ". Stop one of the nodes or choose another port.");
    }

    private static boolean isLocal(String address) {
        try {
            InetAddress resolved = InetAddress.getByName(address);
            return resolved.isLoopbackAddress() || NetworkInterface.getByInetAddress(resolved) != null;
        } catch (UnknownHostException | SocketException e) {
            return false; // For example, the host name does not resolve yet.
        }
    }

    private static @Nullable Socket claim(String address, int port) {
        Socket claim = new Socket();
        try {
            claim.setReuseAddress(false);
            claim.bind(new InetSocketAddress(address, port));
            // This bind fails if a Corosync daemon or another node already uses the UDP port.
            new DatagramSocket(new InetSocketAddress(address, port)).close();
            return claim;
        } catch (IOException e) {
            close(claim);
            return null;
        }
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new AssertionError("closing an unconnected socket failed", e);
        }
    }

    Member member() {
        return member;
    }

    /** Closes the TCP socket that reserves the address, so that another node can use the address. */
    void release() {
        if (claim != null) {
            close(claim);
        }
    }
}
