package carousel.service.maglev.internal.floating;

import carousel.api.internal.NodeNames;
import carousel.service.maglev.internal.common.config.FloatingSettings;
import carousel.service.maglev.internal.common.config.MapKeys;
import carousel.service.maglev.internal.floating.FloatingHost.Assignment;
import carousel.service.maglev.internal.floating.FloatingNetwork.Place;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Optional;

/** Describes another host that answers for a floating address, with the remedy. */
final class HolderMessages {
    private HolderMessages() {}

    /** {@code watch} must have a holder. */
    static String describe(
            FloatingSettings floating,
            FloatingSettings.Address address,
            Place place,
            AddressWatch watch,
            Assignment assignment,
            NodeNames names) {
        long mac = watch.holders().get(0);
        byte[] bytes = ByteBuffer.allocate(Long.BYTES).putLong(mac).array();
        String where = HexFormat.ofDelimiter(":").formatHex(bytes, 2, Long.BYTES) + " on " + place.name();
        Optional<Integer> node = Ownership.nodeIdOf(mac, watch, assignment);
        String backend = address.isBalanced() ? " If that host is a backend, set arp_ignore = 1 on it." : "";
        if (node.isPresent() && watch.isServed()) {
            return "Conflict: the address has two owners, this node and " + names.describe(node.get()) + " with "
                    + where + ". If the ring is partitioned, repair its network. Otherwise remove the address there."
                    + backend;
        }
        String network = " If the network itself answers for all addresses, set " + MapKeys.PREFIX + "floating."
                + floating.name() + ".verify_link to no.";
        if (node.isPresent() && !assignment.peers().memberIds().contains(node.get())) {
            return "This node waits, because " + names.describe(node.get()) + " (" + where
                    + ") is outside the ring and still answers for the address. Repair the ring's network. If that node"
                    + " has failed, restart it or remove the address there." + backend + network;
        }
        return "Another host (" + where + ") already answers for the address. Remove the address there, or choose an"
                + " unused one." + backend + network;
    }
}
