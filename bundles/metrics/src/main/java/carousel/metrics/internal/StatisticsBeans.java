package carousel.metrics.internal;

import carousel.api.cmap.Cmap;
import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapMap;
import carousel.api.cmap.CmapTrack;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Registers an MBean for each section of the statistics map while that section exists. */
final class StatisticsBeans implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("METRICS");
    private static final Pattern LINK = Pattern.compile("(stats\\.knet\\.node(\\d+)\\.link(\\d+)\\.).*");
    private static final Map<String, String> OTHERS = Map.of(
            "stats.srp.", "type=Totem",
            "stats.pg.", "type=SendQueue",
            "stats.knet.handle.", "type=Knet",
            "stats.ipcs.global.", "type=Ipc");

    private record Section(String prefix, String properties) {}

    private final Cmap cmap;
    private final MBeanServer server;
    private final String node;
    private final CmapTrack track;
    /** The initial read of existing keys. If no node is running yet, it fails and the keys arrive as events later. */
    private final CompletableFuture<Void> initialRead;

    // Guarded by this.
    private final Map<Section, StatisticsBean> beans = new HashMap<>();
    private boolean closed;

    /** Starts watching the keys. Each MBean's name includes {@code node}, because one JVM may run several nodes. */
    StatisticsBeans(Cmap cmap, MBeanServer server, String node) {
        this.cmap = cmap;
        this.server = server;
        this.node = node;
        track = cmap.trackAll(
                CmapMap.STATS, "stats.", Set.of(CmapEvent.Kind.ADD, CmapEvent.Kind.DELETE), this::changed);
        initialRead = cmap.entries(CmapMap.STATS, "stats.")
                .thenAccept(entries -> entries.keySet().forEach(this::add));
    }

    private void changed(CmapEvent event) {
        switch (event.kind()) {
            case ADD -> add(event.key());
            case DELETE -> remove(event.key());
            case MODIFY -> {}
        }
    }

    private static @Nullable Section section(String key) {
        Matcher link = LINK.matcher(key);
        if (link.matches()) {
            return new Section(link.group(1), "type=Link,peer=" + link.group(2) + ",link=" + link.group(3));
        }
        for (Map.Entry<String, String> other : OTHERS.entrySet()) {
            if (key.startsWith(other.getKey())) {
                return new Section(other.getKey(), other.getValue());
            }
        }
        return null; // short-lived keys, such as those of each client, get no MBean
    }

    private synchronized void add(String key) {
        Section section = section(key);
        if (section == null || closed) {
            return;
        }
        StatisticsBean bean = beans.get(section);
        if (bean == null) {
            bean = new StatisticsBean(cmap, section.prefix());
            beans.put(section, bean);
            try {
                server.registerMBean(bean, name(section));
            } catch (JMException e) {
                LOG.warn("Cannot register the JMX bean for {}: {}", section.prefix(), e.getMessage());
            }
        }
        bean.add(key);
    }

    private synchronized void remove(String key) {
        Section section = section(key);
        StatisticsBean bean = section == null ? null : beans.get(section);
        if (section != null && bean != null && !bean.remove(key)) {
            beans.remove(section);
            unregister(section);
        }
    }

    private ObjectName name(Section section) throws JMException {
        return new ObjectName("carousel:node=" + ObjectName.quote(node) + "," + section.properties());
    }

    private void unregister(Section section) {
        try {
            server.unregisterMBean(name(section));
        } catch (JMException e) {
            LOG.debug("The JMX bean for {} was already unregistered", section.prefix(), e);
        }
    }

    @Override
    public void close() {
        track.close();
        initialRead.cancel(false);
        synchronized (this) {
            closed = true;
            beans.keySet().forEach(this::unregister);
            beans.clear();
        }
    }
}
