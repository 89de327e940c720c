package carousel.metrics.internal;

import carousel.api.cmap.Cmap;
import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapMap;
import carousel.api.cmap.CmapTrack;
import carousel.common.log.Futures;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers an MBean for each section of the statistics map while that section exists. Finding the sections makes the
 * event loop collect all statistics. They change only with the links and the bundles, so this class reads them often
 * after its start and after a change of the nodelist, and then less and less often.
 */
final class StatisticsBeans implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("METRICS");
    private static final Pattern LINK = Pattern.compile("(stats\\.knet\\.node(\\d+)\\.link(\\d+)\\.).*");
    private static final Map<String, String> OTHERS = Map.of(
            "stats.srp.", "type=Totem",
            "stats.pg.", "type=SendQueue",
            "stats.knet.handle.", "type=Knet",
            "stats.ipcs.global.", "type=Ipc");

    private static final long MIN_DELAY_MILLIS = 1000;
    private static final long MAX_DELAY_MILLIS = 60_000;

    /** Runs a task after a delay. */
    interface Scheduler {
        void schedule(Runnable task, long delayMillis);
    }

    private record Section(String prefix, String properties) {}

    private final Cmap cmap;
    private final MBeanServer server;
    private final String node;
    private final Scheduler scheduler;
    private final CmapTrack track;

    // Guarded by this.
    private final Map<Section, StatisticsBean> beans = new HashMap<>();
    private Set<String> keys = Set.of();
    private boolean closed;

    /** Counts the changes of the nodelist. Each one begins a new series of reads, which ends the previous one. */
    private long series;

    /** Starts watching the keys. Each MBean's name includes {@code node}, because one JVM may run several nodes. */
    StatisticsBeans(Cmap cmap, MBeanServer server, String node, Scheduler scheduler) {
        this.cmap = cmap;
        this.server = server;
        this.node = node;
        this.scheduler = scheduler;
        track = cmap.trackAll(
                CmapMap.ICMAP, "nodelist.", EnumSet.allOf(CmapEvent.Kind.class), event -> nodelistChanged());
        read(0, MIN_DELAY_MILLIS);
    }

    private synchronized void nodelistChanged() {
        long next = ++series;
        scheduler.schedule(() -> read(next, MIN_DELAY_MILLIS), MIN_DELAY_MILLIS);
    }

    private synchronized void read(long ownSeries, long delayMillis) {
        if (closed || ownSeries != series) {
            return;
        }
        scheduler.schedule(() -> read(ownSeries, Math.min(2 * delayMillis, MAX_DELAY_MILLIS)), delayMillis);
        Futures.logFailureAtDebug(
                cmap.entries(CmapMap.STATS, "stats.").thenAccept(entries -> update(entries.keySet())),
                LOG,
                "Reading the statistics for JMX");
    }

    private synchronized void update(Set<String> now) {
        keys.stream().filter(key -> !now.contains(key)).forEach(this::remove);
        now.stream().filter(key -> !keys.contains(key)).forEach(this::add);
        keys = Set.copyOf(now);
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
        synchronized (this) {
            closed = true;
            beans.keySet().forEach(this::unregister);
            beans.clear();
        }
    }
}
