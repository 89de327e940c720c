package carousel.service.maglev.internal.agreement;

import carousel.service.maglev.internal.agreement.OwnerCandidacy.Bid;
import carousel.service.maglev.internal.agreement.OwnerCandidacy.Presence;
import carousel.service.maglev.internal.agreement.OwnerCandidacy.Tenure;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The body of a {@link OwnerCandidacy} message, in the notation of {@link BalancerMessages}.
 *
 * <pre>
 * view i32, ends exchange u8, bids (name string, bid), MAC addresses (i64), next hops (address, address)
 * bid       priority u8, usable i32, total i32, pending u8, may preempt u8, tenure u8
 * address   length u8, bytes
 * </pre>
 */
final class CandidacyFormat {
    private CandidacyFormat() {}

    static void write(DataOutputStream output, OwnerCandidacy candidacy) throws IOException {
        output.writeInt(candidacy.view());
        output.writeBoolean(candidacy.endsExchange());
        output.writeInt(candidacy.bids().size());
        for (Map.Entry<String, Bid> entry : candidacy.bids().entrySet()) {
            Bid bid = entry.getValue();
            BalancerMessages.write(output, entry.getKey());
            output.writeByte(bid.priority());
            output.writeInt(bid.usable());
            output.writeInt(bid.total());
            output.writeBoolean(bid.isPending());
            output.writeBoolean(bid.mayPreempt());
            output.writeByte(
                    switch (bid.tenure()) {
                        case VACANT -> 0;
                        case OTHER_NODE -> 1;
                        case THIS_NODE -> 2;
                    });
        }
        Presence presence = candidacy.presence();
        output.writeInt(presence.macAddresses().size());
        for (long mac : presence.macAddresses()) {
            output.writeLong(mac);
        }
        output.writeInt(presence.nextHops().size());
        for (Map.Entry<InetAddress, InetAddress> hop : presence.nextHops().entrySet()) {
            write(output, hop.getKey());
            write(output, hop.getValue());
        }
    }

    private static void write(DataOutputStream output, InetAddress address) throws IOException {
        output.writeByte(address.getAddress().length);
        output.write(address.getAddress());
    }

    static OwnerCandidacy read(DataInputStream input) throws IOException {
        int view = input.readInt();
        boolean endsExchange = input.readBoolean();
        SortedMap<String, Bid> bids = new TreeMap<>();
        for (int left = input.readInt(); left > 0; left--) {
            bids.put(BalancerMessages.text(input), bid(input));
        }
        Set<Long> macAddresses = new HashSet<>();
        for (int left = input.readInt(); left > 0; left--) {
            macAddresses.add(input.readLong());
        }
        Map<InetAddress, InetAddress> nextHops = new HashMap<>();
        for (int left = input.readInt(); left > 0; left--) {
            nextHops.put(address(input), address(input));
        }
        return new OwnerCandidacy(view, endsExchange, bids, new Presence(macAddresses, nextHops));
    }

    private static Bid bid(DataInputStream input) throws IOException {
        return new Bid(
                input.readUnsignedByte(),
                input.readInt(),
                input.readInt(),
                input.readBoolean(),
                input.readBoolean(),
                switch (input.readByte()) {
                    case 0 -> Tenure.VACANT;
                    case 1 -> Tenure.OTHER_NODE;
                    case 2 -> Tenure.THIS_NODE;
                    default -> throw new IOException("unknown tenure");
                });
    }

    private static InetAddress address(DataInputStream input) throws IOException {
        byte[] bytes = new byte[input.readUnsignedByte()];
        input.readFully(bytes);
        return InetAddress.getByAddress(bytes);
    }
}
