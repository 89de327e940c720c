package carousel.administration.internal;

import carousel.administration.internal.CatalogueEntry.Deployed;
import carousel.api.internal.StoredDeployments;
import carousel.replacement.settings.ConfigurationWriter;
import carousel.replacement.settings.LocalSettings;
import carousel.text.SettingsFile;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns this node's copies of the deployed bundles, and lets the engine start the providers among them before it checks
 * corosync.conf. {@link Administration} starts the other bundles in the background, once the node runs.
 */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = {StoredBundles.class, StoredDeployments.class},
        immediate = true)
public final class StoredBundles implements StoredDeployments {
    private static final Logger LOG = LoggerFactory.getLogger("ADMIN");

    private interface Step {
        void apply(Catalogue catalogue)
                throws AdministrationException, IOException, InvalidSyntaxException, InterruptedException;
    }

    private final BundleContext context;
    private final ConfigurationAdmin admin;
    private final CatalogueStore store;
    private final FrameworkBundles bundles;

    @Activate
    public StoredBundles(
            BundleContext context,
            @Reference ConfigurationAdmin admin,
            @Reference(
                            target = "(carousel.check=signature)",
                            cardinality = ReferenceCardinality.OPTIONAL,
                            policyOption = ReferencePolicyOption.GREEDY)
                    @Nullable
                    UnaryOperator<String> signatures) {
        this.context = context;
        this.admin = admin;
        String state = context.getProperty("carousel.state");
        store = new CatalogueStore(
                state == null ? context.getDataFile("administration").toPath() : Path.of(state, "administration"));
        bundles = new FrameworkBundles(context, store, signatures == null ? file -> "" : signatures);
    }

    static Path etc(BundleContext context) {
        return Path.of(Objects.requireNonNullElse(context.getProperty("carousel.etc"), "etc"));
    }

    CatalogueStore store() {
        return store;
    }

    FrameworkBundles bundles() {
        return bundles;
    }

    @Override
    public void startProviders() throws InterruptedException {
        List<File> files = settingsFiles();
        boolean isEnabled = files.stream().anyMatch(file -> file.getName().equals(Settings.PID + ".cfg"));
        if (isEnabled && Stream.of(context.getBundles()).noneMatch(FrameworkBundles::isDeployed)) {
            restore(catalogue -> {
                List<Deployed> providers = providersWithLibraries(catalogue.bundles());
                if (!providers.isEmpty()) {
                    // The node would read these files only after the engine has started.
                    files.forEach(this::applyLocal);
                    if (applyShared(catalogue)) {
                        bundles.run(providers);
                    }
                }
            });
        }
    }

    @Override
    public void applySettings() throws InterruptedException {
        restore(catalogue -> {
            applyShared(catalogue);
            new ConfigurationWriter(context, admin).awaitDelivery();
        });
    }

    @Override
    public void startAll() throws InterruptedException {
        restore(catalogue -> {
            if (applyShared(catalogue)) {
                bundles.run(catalogue.bundles());
            }
        });
    }

    /** Administration repeats each step later, and reports the problems of single settings and bundles. */
    private void restore(Step step) throws InterruptedException {
        try {
            step.apply(stored());
        } catch (AdministrationException e) {
            LOG.error("No deployed bundle is started before the engine: {}", e.reason());
        } catch (IOException | InvalidSyntaxException e) {
            LOG.error("No deployed bundle is started before the engine", e);
        }
    }

    private List<File> settingsFiles() {
        return Stream.of("carousel.etc", "carousel.deploy")
                .map(context::getProperty)
                .filter(Objects::nonNull)
                .map(directory -> new File(directory).listFiles(LocalSettings::isSettingsFile))
                .filter(Objects::nonNull)
                .flatMap(Stream::of)
                .toList();
    }

    private void applyLocal(File file) {
        try {
            new LocalSettings(context, admin).apply(file, SettingsFile.read(file.toPath(), context::getProperty));
        } catch (IOException | IllegalArgumentException e) {
            LOG.debug("{} is skipped. Its error is reported when all settings are read", file, e);
        }
    }

    /** Returns false if administration is disabled on this node. */
    private boolean applyShared(Catalogue catalogue)
            throws AdministrationException, IOException, InvalidSyntaxException {
        Configuration[] own = admin.listConfigurations("(" + Constants.SERVICE_PID + "=" + Settings.PID + ")");
        if (own == null) {
            return false;
        }
        Settings settings = Settings.of(FrameworkUtil.asMap(own[0].getProperties()), etc(context));
        new SharedConfigurations(context, admin, settings.groups()).apply(catalogue);
        return true;
    }

    private Catalogue stored() throws AdministrationException {
        Catalogue catalogue = new Catalogue();
        catalogue.merge(store.open());
        return catalogue;
    }

    private List<Deployed> providersWithLibraries(List<Deployed> all) {
        List<Deployed> selected =
                new ArrayList<>(all.stream().filter(this::mayProvide).toList());
        for (int next = 0; next < selected.size(); next++) {
            Set<String> imports = names(selected.get(next), Constants.IMPORT_PACKAGE);
            Set<String> required = names(selected.get(next), Constants.REQUIRE_BUNDLE);
            for (Deployed other : all) {
                if (!selected.contains(other)
                        && (required.contains(other.name())
                                || !Collections.disjoint(imports, names(other, Constants.EXPORT_PACKAGE)))) {
                    selected.add(other);
                }
            }
        }
        return selected;
    }

    /** Returns the packages or bundles that a header lists, without their attributes. */
    private Set<String> names(Deployed bundle, String header) {
        return Stream.of(header(bundle, header).replaceAll("\"[^\"]*\"", "").split("[,;]", -1))
                .map(String::strip)
                .filter(name -> !name.isEmpty() && !name.contains("="))
                .collect(Collectors.toSet());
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
