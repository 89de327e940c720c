package carousel.spring;

import carousel.embedded.NodeBuilder;

/** A bean that changes the node's settings after the properties have been applied, for example to set an executor. */
@FunctionalInterface
public interface NodeBuilderCustomizer {
    /** Changes the builder. Must not start the node. */
    void customize(NodeBuilder builder);
}
