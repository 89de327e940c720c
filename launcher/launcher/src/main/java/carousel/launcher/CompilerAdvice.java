package carousel.launcher;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;

/** Notices when a node that {@link CompilerChoice} has started without the optimising compiler comes to need it. */
final class CompilerAdvice {
    private CompilerAdvice() {}

    /**
     * Registers a {@link Supplier} with the property {@code carousel.compiler-advice}, if the choice was automatic. It
     * reads the disk, and returns a clause that says what needs the optimising compiler.
     */
    static void register(BundleContext context, NodeSettings settings) {
        if (!"quick".equals(System.getProperty("carousel.compiler.chosen"))) {
            return;
        }
        CompilerChoice choice = new CompilerChoice(settings);
        Supplier<Optional<String>> advice = () -> {
            try {
                return Optional.ofNullable(choice.reasonToOptimise()).or(() -> missingLibcrypto(context));
            } catch (IOException e) {
                return Optional.empty(); // A failing disk says nothing about the features in use.
            }
        };
        context.registerService(
                Supplier.class, advice, FrameworkUtil.asDictionary(Map.of("carousel.compiler-advice", true)));
    }

    private static Optional<String> missingLibcrypto(BundleContext context) {
        ServiceReference<?>[] providers;
        try {
            providers = context.getAllServiceReferences("carousel.api.crypto.CryptoProvider", null);
        } catch (InvalidSyntaxException e) {
            throw new AssertionError(e);
        }
        if (providers == null) {
            return Optional.empty();
        }
        for (ServiceReference<?> provider : providers) {
            Bundle bundle = provider.getBundle();
            if (bundle != null && "carousel.crypto.libcrypto".equals(bundle.getSymbolicName())) {
                return Optional.empty();
            }
        }
        return Optional.of("only crypto providers in Java are available");
    }
}
