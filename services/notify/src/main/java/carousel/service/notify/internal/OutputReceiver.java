package carousel.service.notify.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/** Prints events to standard output, like {@code corosync-notifyd -o}. */
final class OutputReceiver implements NotificationReceiver {
    /** Standard output. {@code System.out} is not used, because it hides write errors. */
    private final OutputStream out = new FileOutputStream(FileDescriptor.out);

    @Override
    public void send(Notification notification) throws DeliveryException {
        String line = notification.event().line().replaceAll("\\p{Cc}", "?");
        try {
            out.write(("[notice] " + line + "\n").getBytes(UTF_8));
        } catch (IOException e) {
            throw new DeliveryException(DeliveryException.Kind.UNAVAILABLE, "cannot write: " + e.getMessage());
        }
    }
}
