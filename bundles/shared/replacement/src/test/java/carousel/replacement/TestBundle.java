package carousel.replacement;

import carousel.api.compression.CompressionProvider;
import carousel.common.lifecycle.TimedCall;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;

/** The code of the bundles in a {@link TestFramework}. A header in each bundle's manifest lists its traits. */
public final class TestBundle implements BundleActivator {
    static final String TRAITS_HEADER = "Test-Traits";

    enum Trait {
        /** Registers a compression provider. */
        PROVIDER,
        /** The links drop that provider when they try it. */
        FAULTY_PROVIDER,
        START_FAILS,
        /** Fails to start while a copy is running, as a bundle does that binds a port. */
        RUNS_ONLY_ONCE,
        STOP_FAILS,
        COMPONENT_FAILS,
        /** The component has a mandatory reference that nothing satisfies. */
        NEEDS_SERVICE,
        NEEDS_CONFIGURATION,
        /** The component is a factory, of which no user has created an instance. */
        FACTORY,
        /** The manifest names the component's descriptor, but the jar lacks it. */
        LACKS_DESCRIPTOR,
        /** The manifest names no component. */
        NO_COMPONENT,
        NO_ACTIVATOR,
        /** Has a further component, which always works. */
        SECOND_COMPONENT,
        START_HANGS,
        STOP_HANGS,
        /** The component hangs in its activation, and returns normally after the interrupt. */
        ACTIVATION_HANGS,
        DEACTIVATION_HANGS;

        boolean isOf(Bundle bundle) {
            String traits = Objects.requireNonNullElse(bundle.getHeaders().get(TRAITS_HEADER), "");
            return List.of(traits.split(",", -1)).contains(name());
        }
    }

    @Override
    public void start(BundleContext context) {
        Bundle bundle = context.getBundle();
        failIf(Trait.START_FAILS, bundle);
        hangIf(Trait.START_HANGS, bundle);
        for (Bundle other : context.getBundles()) {
            if (other.getState() == Bundle.ACTIVE && TrialResolution.isOtherVersion(other, bundle)) {
                failIf(Trait.RUNS_ONLY_ONCE, bundle);
            }
        }
        if (Trait.PROVIDER.isOf(bundle) || Trait.FAULTY_PROVIDER.isOf(bundle)) {
            context.registerService(CompressionProvider.class, unusedProvider(), null);
        }
    }

    @Override
    public void stop(BundleContext context) {
        failIf(Trait.STOP_FAILS, context.getBundle());
        hangIf(Trait.STOP_HANGS, context.getBundle());
    }

    private static CompressionProvider unusedProvider() {
        return (CompressionProvider) Proxy.newProxyInstance(
                CompressionProvider.class.getClassLoader(),
                new Class<?>[] {CompressionProvider.class},
                (proxy, method, arguments) -> method.invoke("no traffic uses this provider", arguments));
    }

    private static void failIf(Trait trait, Bundle bundle) {
        if (trait.isOf(bundle)) {
            throw new IllegalStateException(trait + " in version " + bundle.getVersion());
        }
    }

    /** Lets the clock run until the thread is interrupted. */
    private static void hangIf(Trait trait, Bundle bundle) {
        if (trait.isOf(bundle)) {
            TestFramework.CLOCK_NANOS.addAndGet(TimeUnit.SECONDS.toNanos(TimedCall.STOP_SECONDS));
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** A component without any behaviour. */
    public static final class Second {}

    /** The component that every such bundle declares. */
    public static final class Component {
        public void activate(BundleContext context) {
            failIf(Trait.COMPONENT_FAILS, context.getBundle());
            hangIf(Trait.ACTIVATION_HANGS, context.getBundle());
        }

        public void deactivate(BundleContext context) {
            hangIf(Trait.DEACTIVATION_HANGS, context.getBundle());
        }
    }
}
