package carousel.satellite.link;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class LinkFailureTest {
    @Test
    void omitsTheNameOfANativeCall() {
        IOException failure = new IOException("finishConnect(..) failed with error(-111): Connection refused");
        assertEquals(new LinkFailure("Connection refused", false), LinkFailure.of(failure));
    }
}
