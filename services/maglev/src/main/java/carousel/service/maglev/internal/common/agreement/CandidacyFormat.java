package carousel.service.maglev.internal.common.agreement;

import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import carousel.service.maglev.internal.common.agreement.LinkReport.Link;
import carousel.service.maglev.internal.common.agreement.LinkReport.Reach;
import carousel.service.maglev.internal.common.agreement.OwnerCandidacy.Bid;
import carousel.service.maglev.internal.common.agreement.OwnerCandidacy.Presence;
import carousel.service.maglev.internal.common.agreement.OwnerCandidacy.Tenure;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The bodies of the messages {@link OwnerCandidacy} and {@link LinkReport}, in the notation of {@link BalancerMessages}.
 *
 * <pre>
 * candidacy view i32, ends exchange u8, bids (name string, bid), MAC addresses (i64), next hops (address, address)
 * bid       priority u8, usable i32, total i32, pending u8, may preempt u8, tenure u8
 * report    links (link), last resort (address)
 * link      floating (address), own (at most one address), gateways (address), neighbours (address),
 *           responding nodes (i32), silent nodes (i32), reach u8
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

    static void write(Encoder output, LinkReport report) {
        output.putList(report.links(), (link, out) -> write(out, link));
        write(output, report.lastResort());
    }

    private static void write(Encoder output, Link link) {
        write(output, link.floating());
        write(output, link.ownAddress().stream().toList());
        write(output, link.gateways());
        write(output, link.neighbours());
        output.putList(link.respondingNodeIds(), (nodeId, out) -> out.putInt(nodeId));
        output.putList(link.silentNodeIds(), (nodeId, out) -> out.putInt(nodeId));
        output.putByte(
                switch (link.reach()) {
                    case NO_HOST -> 0;
                    case NEIGHBOUR -> 1;
                    case GATEWAY -> 2;
                });
    }

    private static void write(Encoder output, Collection<InetAddress> addresses) {
        output.putList(addresses, (address, out) -> write(out, address));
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

    static LinkReport readReport(Decoder input) {
        return new LinkReport(input.getList(CandidacyFormat::link), addresses(input));
    }

    private static Link link(Decoder input) {
        return new Link(
                addresses(input),
                addresses(input).stream().findFirst(),
                addresses(input),
                addresses(input),
                Set.copyOf(input.getList(Decoder::getInt)),
                Set.copyOf(input.getList(Decoder::getInt)),
                switch (input.getByte()) {
                    case 0 -> Reach.NO_HOST;
                    case 1 -> Reach.NEIGHBOUR;
                    case 2 -> Reach.GATEWAY;
                    default -> throw new IllegalArgumentException("unknown reach");
                });
    }

    private static Set<InetAddress> addresses(Decoder input) {
        return Set.copyOf(input.getList(CandidacyFormat::address));
    }

    private static InetAddress address(Decoder input) {
        try {
            return InetAddress.getByAddress(input.getRaw(input.getUnsignedByte()));
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException("invalid address length", e);
        }
    }
}
