package carousel.common.process;

import java.util.Optional;
import java.util.stream.Stream;

/** Recognises the errors with which this host denies a socket. They show nothing about the target of a check. */
public final class Shortages {
    private Shortages() {}

    /** Returns the name of the shortage that caused a failure. Java reports these only as text. */
    public static Optional<String> in(Throwable failure) {
        return Stream.of("Too many open files", "No buffer space available", "Cannot allocate memory")
                .filter(String.valueOf(failure.getMessage())::contains)
                .findFirst();
    }
}
