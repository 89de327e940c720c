package carousel.administration.internal;

import carousel.administration.internal.CatalogueEntry.Deployed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns this node's copies of the deployed bundles, and starts the providers among them before the engine. {@link
 * Administration} needs a running node, which may in turn need a deployed transport.
 */
@Component(configurationPolicy = ConfigurationPolicy.IGNORE, service = StoredBundles.class, immediate = true)
public final class StoredBundles {
    private static final Logger LOG = LoggerFactory.getLogger("ADMIN");

    private final CatalogueStore store;
    private final FrameworkBundles bundles;

    @Activate
    public StoredBundles(
            BundleContext context,
            @Reference(
                            target = "(carousel.check=signature)",
                            cardinality = ReferenceCardinality.OPTIONAL,
                            policyOption = ReferencePolicyOption.GREEDY)
                    @Nullable
                    UnaryOperator<String> signatures)
            throws InterruptedException {
        String state = context.getProperty("carousel.state");
        store = new CatalogueStore(
                state == null ? context.getDataFile("administration").toPath() : Path.of(state, "administration"));
        bundles = new FrameworkBundles(context, store, signatures == null ? file -> "" : signatures);
        // Config Admin gets the settings only after the engine has started.
        boolean isEnabled = Stream.of("carousel.etc", "carousel.deploy")
                .map(context::getProperty)
                .anyMatch(directory -> directory != null && Files.exists(Path.of(directory, Settings.PID + ".cfg")));
        if (isEnabled && Stream.of(context.getBundles()).noneMatch(FrameworkBundles::isDeployed)) {
            startProviders();
        }
    }

    CatalogueStore store() {
        return store;
    }

    FrameworkBundles bundles() {
        return bundles;
    }

    private void startProviders() throws InterruptedException {
        try {
            Catalogue catalogue = new Catalogue();
            catalogue.merge(store.open());
            if (catalogue.bundles().stream().anyMatch(this::mayProvide)) {
                bundles.run(catalogue.bundles().stream()
                                .filter(bundle -> mayProvide(bundle)
                                        || !header(bundle, Constants.EXPORT_PACKAGE)
                                                .isEmpty())
                                .toList())
                        .forEach(
                                (name, problem) -> LOG.info("{} has not started before the engine: {}", name, problem));
            }
        } catch (AdministrationException e) {
            LOG.error("No deployed provider is started: {}", e.reason());
        }
    }

    private boolean mayProvide(Deployed bundle) {
        return header(bundle, Constants.IMPORT_PACKAGE).matches(".*carousel\\.api\\.(transport|crypto|compression).*");
    }

    private String header(Deployed bundle, String name) {
        try {
            return Objects.requireNonNullElse(
                    BundleFile.headers(store.jar(bundle.digest())).getValue(name), "");
        } catch (IOException e) {
            return ""; // The node fetches a damaged jar again when it has a ring.
        }
    }
}
