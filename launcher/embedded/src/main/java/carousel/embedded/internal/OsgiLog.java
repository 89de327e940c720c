package carousel.embedded.internal;

import carousel.api.internal.SubsystemLog;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.service.log.LogEntry;
import org.osgi.service.log.LogLevel;
import org.osgi.service.log.LogListener;
import org.osgi.service.log.LogReaderService;
import org.osgi.util.tracker.ServiceTracker;
import org.slf4j.Logger;

/** Forwards errors and warnings from the OSGi log service to SLF4J. */
public final class OsgiLog extends ServiceTracker<LogReaderService, LogReaderService> implements LogListener {
    private static final Logger LOG = SubsystemLog.of("OSGI");

    public OsgiLog(BundleContext context) {
        super(context, LogReaderService.class, null);
    }

    @Override
    public @Nullable LogReaderService addingService(ServiceReference<LogReaderService> reference) {
        LogReaderService reader = context.getService(reference);
        if (reader != null) {
            reader.addLogListener(this);
        }
        return reader;
    }

    @Override
    public void logged(LogEntry entry) {
        if (entry.getLogLevel() == LogLevel.ERROR) {
            LOG.error("{}", entry.getMessage(), entry.getException());
        } else if (entry.getLogLevel() == LogLevel.WARN) {
            LOG.warn("{}", entry.getMessage(), entry.getException());
        }
    }
}
