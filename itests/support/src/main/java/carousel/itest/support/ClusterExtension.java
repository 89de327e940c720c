package carousel.itest.support;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Shares one cluster among all tests of a JUnit 5 class. The extension starts the cluster before the first test, calls
 * {@link TestCluster#restore} before each test, and closes the cluster after the last. Test methods receive it through
 * a parameter of type {@link TestCluster}.
 *
 * <pre>{@code
 * @RegisterExtension
 * static final ClusterExtension CLUSTER = new ClusterExtension(TestCluster.of(3));
 * }</pre>
 */
public final class ClusterExtension
        implements BeforeAllCallback, BeforeEachCallback, AfterAllCallback, ParameterResolver {
    private final ClusterPlan plan;
    private @Nullable TestCluster cluster;

    /** Creates the extension, which must be registered in a static field of the test class. */
    public ClusterExtension(ClusterPlan plan) {
        this.plan = plan;
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        cluster = plan.start();
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        cluster().restore();
    }

    @Override
    public void afterAll(ExtensionContext context) {
        TestCluster running = cluster;
        cluster = null;
        if (running != null) {
            running.close();
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == TestCluster.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return cluster();
    }

    private TestCluster cluster() {
        TestCluster running = cluster;
        if (running == null) {
            throw new IllegalStateException(
                    "The cluster is not running. Register the ClusterExtension in a static field.");
        }
        return running;
    }
}
