package carousel.config.internal.keys;

import carousel.text.value.Key;
import carousel.text.value.KeyTable;

/** The keys of a section {@code nodelist.node}. */
public final class NodeKeys {
    public static final KeyTable TABLE = new KeyTable("nodelist-node", "nodelist.node");

    /** A unique id, from 1 to 65535 with knet. It is optional with {@code udpu} and {@code udp} over IPv4. */
    public static final Key NODEID = TABLE.add(Key.number("nodeid").required().onReload(Key.Reload.REJECTED));

    /** The node's name. It is required with more than one link. */
    public static final Key NAME = TABLE.add(Key.text("name"));

    /** The node's address or host name on link X, from {@code ring0_addr} to {@code ring7_addr}. */
    public static final Key RING_ADDRESS = TABLE.add(Key.text("ringX_addr").onReload(Key.Reload.REJECTED));

    /** The node's votes. */
    public static final Key QUORUM_VOTES = TABLE.add(Key.number("quorum_votes", 1));

    /**
     * Whether the node only votes and relays. A witness ignores the sections {@code sam}, {@code maglev}, {@code nozzle}
     * and {@code resources}. A node must be stopped while its own value changes.
     */
    public static final Key WITNESS = TABLE.add(Key.flag("witness", false).onReload(Key.Reload.REJECTED));

    private NodeKeys() {}
}
