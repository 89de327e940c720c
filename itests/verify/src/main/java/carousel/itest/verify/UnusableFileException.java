package carousel.itest.verify;

import java.nio.file.Path;

/** Reports a file that is not a valid recording. The message names the file and the position. */
final class UnusableFileException extends Exception {
    private static final long serialVersionUID = 1L;

    UnusableFileException(Path file, String description) {
        super(file + ": " + description);
    }
}
