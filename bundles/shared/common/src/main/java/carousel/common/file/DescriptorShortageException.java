package carousel.common.file;

import java.io.IOException;

/** A file could not be opened, because no file descriptor was free. The failed call has written nothing. */
public final class DescriptorShortageException extends IOException {
    private static final long serialVersionUID = 1;

    public DescriptorShortageException(IOException cause) {
        super(cause.getMessage(), cause);
    }
}
