package carousel.service.maglev.internal.floating;

import carousel.api.internal.NodeNames;
import carousel.service.maglev.internal.floating.FloatingHost.Assignment;
import java.util.function.Consumer;

/** A host that runs no passes, and only passes its assignments on. */
public record TestHost(Consumer<Assignment> listener) implements FloatingHost {
    @Override
    public void assign(Assignment assignment) {
        listener.accept(assignment);
    }

    @Override
    public long passCount() {
        return 0;
    }

    @Override
    public NodeNames nodeNames() {
        return NodeNames.NONE;
    }
}
