package carousel.service.sam.internal;

import java.io.IOException;

/** Matches incoming connections to supervised applications. */
interface Children {
    /**
     * Returns the listener for an instance that has identified itself.
     *
     * @throws IOException if there is no such instance
     */
    ChildListener connected(String name, int instance, Child child) throws IOException;
}
