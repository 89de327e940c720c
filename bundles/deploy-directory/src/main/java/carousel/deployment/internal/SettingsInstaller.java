package carousel.deployment.internal;

import carousel.api.internal.ServiceReport;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.os.FileErrors;
import carousel.replacement.settings.LocalSettings;
import carousel.text.Printable;
import carousel.text.SettingsFile;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import org.apache.felix.fileinstall.ArtifactInstaller;
import org.apache.felix.fileinstall.ArtifactListener;
import org.osgi.framework.BundleContext;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes each file {@code PID.cfg} or {@code FACTORY-NAME.cfg} to Config Admin. It replaces FileInstall's own reader, which assumes ISO 8859-1 and
 * drops parts of values without a message.
 */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = {ArtifactInstaller.class, ArtifactListener.class, ServiceReport.Source.class},
        // FileInstall asks the listener with the highest ranking first.
        property = "service.ranking:Integer=1000",
        immediate = true)
public final class SettingsInstaller implements ArtifactInstaller, ServiceReport.Source {
    private static final Logger LOGGER = LoggerFactory.getLogger("MAIN");
    private static final Duration REWRITE_TIMEOUT = Duration.ofSeconds(5);

    private final BundleContext context;
    private final LocalSettings local;
    private final UnreadSettings unread;
    private final Map<File, Problem> rejected = new ConcurrentSkipListMap<>();

    @Activate
    public SettingsInstaller(
            BundleContext context, @Reference ConfigurationAdmin admin, @Reference UnreadSettings unread) {
        this.context = context;
        this.local = new LocalSettings(context, admin);
        this.unread = unread;
    }

    @Override
    public boolean canHandle(File file) {
        return LocalSettings.isSettingsFile(file);
    }

    @Override
    public void install(File file) {
        try {
            SettingsFile settings = SettingsFile.read(file.toPath(), context::getProperty);
            settings.errors().forEach(error -> LOGGER.error("{}", error));
            settings.warnings().forEach(warning -> LOGGER.warn("{}", warning));
            unread.watch(file, local.apply(file, settings));
            rejected.remove(file);
        } catch (IOException | IllegalArgumentException e) {
            LOGGER.error("{} is ignored, and the previous settings remain in effect: {}", file, FileErrors.reason(e));
            rejected.put(
                    file,
                    new Problem(
                            Problem.Severity.WARNING,
                            "settings_rejected",
                            Printable.of(file.getName()),
                            Printable.of(file + " is not in effect: " + FileErrors.reason(e) + "."),
                            "Correct or delete that file."));
        }
    }

    @Override
    public CompletableFuture<ServiceReport> report(ServiceReport.Query query) {
        return CompletableFuture.completedFuture(ServiceReport.of(List.copyOf(rejected.values())));
    }

    @Override
    public void update(File file) throws InterruptedException {
        // The new content is a change of its own, which FileInstall reports once it is complete.
        if (!EmptyFiles.isBeingRewritten(file, REWRITE_TIMEOUT)) {
            install(file);
        }
    }

    @Override
    public void uninstall(File file) throws IOException {
        rejected.remove(file);
        local.remove(file);
    }
}
