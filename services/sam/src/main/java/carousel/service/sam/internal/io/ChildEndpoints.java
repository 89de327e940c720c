package carousel.service.sam.internal.io;

import carousel.api.sam.Application;
import java.io.IOException;

/** Lets applications that run as another user reach the supervisor. Use only on the supervisor's event loop. */
public interface ChildEndpoints {
    /** Provides the application's socket and client library, if it needs its own. May be called repeatedly. */
    void open(Application application) throws IOException;

    /** Removes them after the application has stopped. */
    void remove(String name);
}
