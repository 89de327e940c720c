package carousel.shell.internal.quorumtool;

import carousel.api.cfg.Cfg;
import carousel.api.cmap.Cmap;
import carousel.api.cmap.CmapMap;
import carousel.api.cmap.CmapValue;
import carousel.api.internal.config.AddressText;
import carousel.shell.internal.command.Responses;
import carousel.text.command.CommandFailure;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Names nodes as corosync-quorumtool does: from the nodelist in the map, or else by reverse lookup of their addresses.
 */
final class NodeNames {
    private static final Pattern NODE_ID = Pattern.compile("nodelist[.]node[.]([0-9]+)[.]nodeid");

    private final Map<Integer, String> nodelist;
    private final Cfg cfg;
    private final QuorumtoolOptions.Format format;

    private NodeNames(Map<Integer, String> nodelist, Cfg cfg, QuorumtoolOptions.Format format) {
        this.nodelist = nodelist;
        this.cfg = cfg;
        this.format = format;
    }

    static NodeNames of(Cmap cmap, Cfg cfg, QuorumtoolOptions.Format format)
            throws CommandFailure, InterruptedException {
        NavigableMap<String, CmapValue> keys =
                Responses.await(cmap.entries(CmapMap.ICMAP, "nodelist.node."), Responses.NO_RESPONSE);
        Map<Integer, String> names = new HashMap<>();
        keys.forEach((key, id) -> {
            Matcher matcher = NODE_ID.matcher(key);
            if (matcher.matches()
                    && id instanceof CmapValue.IntegerValue number
                    && keys.get("nodelist.node." + matcher.group(1) + ".name") instanceof CmapValue.StringValue name) {
                names.put((int) number.number(), name.text());
            }
        });
        return new NodeNames(names, cfg, format);
    }

    /** Returns the node's first name or address, or with {@code -a} one for each link. */
    List<String> of(int nodeId) throws InterruptedException {
        String name = nodelist.get(nodeId);
        if (name != null && !format.addresses() && !format.allNames()) {
            return List.of(name);
        }
        // The lookup fails for a member that was removed from the nodelist, which is then shown by its id alone.
        List<InetAddress> addresses = Responses.optional(cfg.addresses(nodeId), Responses.TIMEOUT_SECONDS)
                .orElse(List.of());
        List<String> names = new ArrayList<>();
        for (InetAddress address :
                addresses.subList(0, Math.min(addresses.size(), format.allNames() ? Integer.MAX_VALUE : 1))) {
            String numeric = AddressText.of(address);
            if (format.addresses()) {
                names.add(numeric);
            } else if (names.isEmpty()) {
                names.add(name == null ? address.getCanonicalHostName() : name);
            } else {
                // The nodelist has one name per node. Further addresses are shown only if they resolve to a name.
                String host = address.getCanonicalHostName();
                names.add(host.equals(address.getHostAddress()) ? "" : host);
            }
        }
        return List.copyOf(names);
    }
}
