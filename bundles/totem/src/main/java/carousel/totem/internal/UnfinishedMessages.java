package carousel.totem.internal;

import java.util.ArrayList;
import java.util.List;

/** The reassembly buffers of all senders, for either the normal or the transitional state (D-5). */
final class UnfinishedMessages {
    private final NodeSet senders = new NodeSet();
    private final List<UnfinishedMessage> assemblies = new ArrayList<>();

    UnfinishedMessage of(int sender) {
        int index = senders.indexOf(sender);
        if (index >= 0) {
            return assemblies.get(index);
        }
        UnfinishedMessage assembly = new UnfinishedMessage();
        senders.add(sender);
        assemblies.add(-index - 1, assembly);
        return assembly;
    }

    void remove(int sender) {
        int index = senders.indexOf(sender);
        if (index >= 0) {
            senders.remove(sender);
            assemblies.remove(index);
        }
    }

    void trim() {
        for (UnfinishedMessage assembly : assemblies) {
            assembly.trim();
        }
    }
}
