package carousel.service.maglev.internal.agreement;

import carousel.service.maglev.internal.agreement.OwnerCandidacy.Bid;
import carousel.service.maglev.internal.agreement.OwnerCandidacy.Presence;
import carousel.service.maglev.internal.agreement.OwnerCandidacy.Tenure;
import carousel.text.wire.Decoder;
import carousel.text.wire.Encoder;
import java.net.InetAddress;
import java.net.UnknownHostException;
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

    static void write(Encoder output, OwnerCandidacy candidacy) {
        output.putInt(candidacy.view());
        output.putBoolean(candidacy.endsExchange());
        output.putInt(candidacy.bids().size());
        for (Map.Entry<String, Bid> entry : candidacy.bids().entrySet()) {
            Bid bid = entry.getValue();
            output.putString(entry.getKey());
            output.putByte(bid.priority());
            output.putInt(bid.usable());
            output.putInt(bid.total());
            output.putBoolean(bid.isPending());
            output.putBoolean(bid.mayPreempt());
            output.putByte(
                    switch (bid.tenure()) {
                        case VACANT -> 0;
                        case OTHER_NODE -> 1;
                        case THIS_NODE -> 2;
                    });
        }
        Presence presence = candidacy.presence();
        output.putInt(presence.macAddresses().size());
        for (long mac : presence.macAddresses()) {
            output.putLong(mac);
        }
        output.putInt(presence.nextHops().size());
        for (Map.Entry<InetAddress, InetAddress> hop : presence.nextHops().entrySet()) {
            write(output, hop.getKey());
            write(output, hop.getValue());
        }
    }

    private static void write(Encoder output, InetAddress address) {
        output.putByte(address.getAddress().length);
        output.putRaw(address.getAddress());
    }

    static OwnerCandidacy read(Decoder input) {
        int view = input.getInt();
        boolean endsExchange = input.getBoolean();
        SortedMap<String, Bid> bids = new TreeMap<>();
        for (int left = input.getInt(); left > 0; left--) {
            bids.put(BalancerMessages.text(input), bid(input));
        }
        Set<Long> macAddresses = new HashSet<>();
        for (int left = input.getInt(); left > 0; left--) {
            macAddresses.add(input.getLong());
        }
        Map<InetAddress, InetAddress> nextHops = new HashMap<>();
        for (int left = input.getInt(); left > 0; left--) {
            nextHops.put(address(input), address(input));
        }
        return new OwnerCandidacy(view, endsExchange, bids, new Presence(macAddresses, nextHops));
    }

    private static Bid bid(Decoder input) {
        return new Bid(
                input.getUnsignedByte(),
                input.getInt(),
                input.getInt(),
                input.getBoolean(),
                input.getBoolean(),
                switch (input.getByte()) {
                    case 0 -> Tenure.VACANT;
                    case 1 -> Tenure.OTHER_NODE;
                    case 2 -> Tenure.THIS_NODE;
                    default -> throw new IllegalArgumentException("unknown tenure");
                });
    }

    private static InetAddress address(Decoder input) {
        try {
            return InetAddress.getByAddress(input.getRaw(input.getUnsignedByte()));
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException("invalid address length", e);
        }
    }
}
