package carousel.service.notify.internal;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.MarkerFactory;

/** Writes events to the node's log. */
final class LogReceiver implements Receiver {
    private static final Logger LOG = LoggerFactory.getLogger("NOTIFY");
    private static final Marker NOTICE = MarkerFactory.getMarker("notice");

    @Override
    public void send(Notification notification) {
        LOG.info(NOTICE, "{}", notification.event().line());
    }
}
