package carousel.service.sam.internal.io;

import java.io.IOException;

/** Matches incoming connections to supervised applications. */
public interface ChildAcceptor {
    /**
     * Returns the listener for the connection of an application's process, which has sent its name and instance number.
     *
     * @throws IOException if there is no such instance
     */
    ChildListener connected(String name, int instance, Child child) throws IOException;
}
