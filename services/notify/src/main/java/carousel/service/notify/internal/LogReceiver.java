package carousel.service.notify.internal;

import carousel.api.internal.log.Priority;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes events to the node's log. */
final class LogReceiver implements NotificationReceiver {
    private static final Logger LOG = LoggerFactory.getLogger("NOTIFY");

    @Override
    public void send(Notification notification) {
        LOG.info(Priority.NOTICE, "{}", notification.event().line());
    }
}
