package carousel.service.maglev.internal.balancer.nat;

import carousel.api.internal.maglev.LookupTable;
import carousel.service.maglev.internal.balancer.table.MaglevTable;
import java.io.IOException;
import java.util.Map;

/**
 * The rule that maps the hash of a flow to the chain of a backend. Its text is long, so it exists only while it is
 * written.
 *
 * @param key the nft expression that is hashed
 * @param chains the chains by the backend indexes of the table
 */
record SlotMap(String key, int seed, LookupTable table, Map<Integer, String> chains) {
    /**
     * Returns the number of leading slots that the rule uses. Each backend's slots are spread evenly, so a prefix has
     * about the same shares and changes as little.
     */
    static int slots(LookupTable table) {
        return Math.min(table.size(), MaglevTable.MAX_NAT_SLOTS);
    }

    void write(Appendable script) throws IOException {
        script.append("jhash " + key + " mod " + slots(table) + " seed 0x" + Integer.toHexString(seed) + " vmap {");
        for (int slot = 0; slot < slots(table); slot++) {
            script.append(slot == 0 ? " " : ", ").append(slot + ": goto ").append(chains.get(table.backend(slot)));
        }
        script.append(" }\n");
    }
}
