package carousel.shell.internal.support;

import carousel.api.config.ClusterConfiguration;
import carousel.api.node.Node;
import carousel.api.node.NodeStatus;
import carousel.itest.doubles.PartialNode;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** A node that provides only its status. */
public record FakeNode(Supplier<CompletableFuture<NodeStatus>> source) implements PartialNode {
    public static Node of(NodeStatus status) {
        return new FakeNode(() -> CompletableFuture.completedFuture(status));
    }

    @Override
    public CompletableFuture<NodeStatus> status() {
        return source.get();
    }

    @Override
    public CompletableFuture<ClusterConfiguration> configuration() {
        throw new AssertionError("the shell reads no configuration");
    }
}
