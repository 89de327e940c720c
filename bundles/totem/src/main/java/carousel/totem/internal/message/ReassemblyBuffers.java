package carousel.totem.internal.message;

import carousel.totem.internal.NodeSet;
import java.util.ArrayList;
import java.util.List;

/** Maps each sender to the buffer in which its fragmented message is reassembled (protocol rule D-5). */
final class ReassemblyBuffers {
    private final NodeSet senders = new NodeSet();
    private final List<ReassemblyBuffer> assemblies = new ArrayList<>();

    ReassemblyBuffer of(int sender) {
        int index = senders.indexOf(sender);
        if (index >= 0) {
            return assemblies.get(index);
        }
        ReassemblyBuffer assembly = new ReassemblyBuffer();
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
        for (ReassemblyBuffer assembly : assemblies) {
            assembly.trim();
        }
    }
}
