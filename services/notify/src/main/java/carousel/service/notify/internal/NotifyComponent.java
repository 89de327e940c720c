package carousel.service.notify.internal;

import carousel.api.cmap.Cmap;
import carousel.api.config.ClusterConfiguration;
import carousel.api.node.Node;
import carousel.api.quorum.Quorum;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells of events as {@code etc/carousel.notify.cfg} says, while there is such a file; a change of it is followed. */
@Component(
        service = {},
        immediate = true,
        configurationPid = "carousel.notify",
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class NotifyComponent {
    private static final Logger LOG = LoggerFactory.getLogger("NOTIFY");
    private static final Path HOST_NAME = Path.of("/proc/sys/kernel/hostname");

    private final NotifySettings settings;
    private final Cmap cmap;
    private final Quorum quorum;

    // Guarded by this.
    private final List<Outbox> outboxes = new ArrayList<>();
    private @Nullable ClusterWatch watch;
    private boolean isClosed;

    /** Called by DS, while a node runs. */
    @Activate
    public NotifyComponent(
            Map<String, Object> properties, @Reference Node node, @Reference Cmap cmap, @Reference Quorum quorum) {
        this.settings = NotifySettings.of(properties);
        this.cmap = cmap;
        this.quorum = quorum;
        settings.problems().forEach(problem -> LOG.error("etc/carousel.notify.cfg: {}.", problem));
        var unused = node.configuration().thenAccept(this::begin);
    }

    private synchronized void begin(ClusterConfiguration configuration) {
        if (isClosed) {
            return;
        }
        LocalNode local = new LocalNode(hostName(), configuration.local().nodeId());
        if (settings.isLogged()) {
            outboxes.add(new Outbox("log", new LogReceiver()));
        }
        if (settings.isPrinted()) {
            outboxes.add(new Outbox("stdout", new OutputReceiver()));
        }
        if (settings.hasTraps()) {
            settings.managers().forEach(manager -> addManager(local, manager));
        }
        if (!settings.dbus().isEmpty()) {
            outboxes.add(new Outbox("dbus", new DbusReceiver(settings.dbus().equals("system") ? "" : settings.dbus())));
        }
        if (settings.webhook() != null) {
            outboxes.add(new Outbox("webhook", new WebhookReceiver(settings.webhook(), settings.secret())));
        }
        if (!settings.command().isEmpty()) {
            outboxes.add(new Outbox("command", new CommandReceiver(settings.command())));
        }
        List<Outbox> all = List.copyOf(outboxes);
        watch = new ClusterWatch(cmap, quorum, local, event -> all.forEach(outbox -> outbox.add(event)));
    }

    private void addManager(LocalNode local, NotifySettings.Manager manager) {
        try {
            outboxes.add(new Outbox(
                    "snmp " + manager.host(),
                    new SnmpReceiver(
                            local,
                            manager.host(),
                            manager.port(),
                            settings.community(),
                            settings.user(),
                            settings.isInform())));
        } catch (IOException e) {
            LOG.error("No traps for {}: {}", manager.host(), e.getMessage());
        }
    }

    /** As gethostname(2) has it, which the original tells. */
    private static String hostName() {
        try {
            return Files.readString(HOST_NAME).strip();
        } catch (IOException e) {
            return "localhost";
        }
    }

    /** Called by DS. */
    @Deactivate
    synchronized void deactivate() {
        isClosed = true;
        if (watch != null) {
            watch.close();
        }
        outboxes.forEach(Outbox::close);
    }
}
