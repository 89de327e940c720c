package carousel.itest.doubles;

import java.util.ResourceBundle;

/** The only release from which a rolling upgrade is supported, as {@code previous-release.properties} defines it. */
public final class PreviousRelease {
    public static final String VERSION =
            ResourceBundle.getBundle("previous-release").getString("previous.release");

    private PreviousRelease() {}
}
