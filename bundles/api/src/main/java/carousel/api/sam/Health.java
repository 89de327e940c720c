package carousel.api.sam;

import java.net.URI;
import java.util.List;

/** Specifies how the supervisor checks the health of an application. */
public sealed interface Health {
    /** The application is healthy while its process exists. */
    record Alive() implements Health {}

    /**
     * The application sends heartbeats through the class {@code carousel.sam.Sam}. Monitoring begins when it calls
     * {@code start} on that class.
     */
    record Heartbeat() implements Health {}

    /**
     * The application is healthy if a command exits with status 0.
     *
     * @param commandLine the program and its arguments
     */
    record Command(List<String> commandLine) implements Health {}

    /**
     * The application is healthy if an HTTP request returns a status from 200 to 299.
     *
     * @param uri an http or https URI
     */
    record Address(URI uri) implements Health {}
}
