package carousel.embedded.internal;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The logger of the library's internal classes. Applications configure it by the name of the public class. */
public final class LibraryLog {
    public static final Logger LOGGER = LoggerFactory.getLogger("carousel.embedded.Carousel");

    private LibraryLog() {}
}
