package carousel.config.internal.check;

import carousel.config.internal.host.HostSystem;
import org.jspecify.annotations.Nullable;

/**
 * The name used to find the local node in the nodelist.
 *
 * @param text the name, as {@code uname -n} would print it
 * @param explanation the hint to show if the file has no such node
 * @param isGiven whether the user specified the name
 */
public record LocalName(String text, String explanation, boolean isGiven) {
    /** Returns the node name that the user specified explicitly. */
    public static LocalName of(String given) {
        return new LocalName(given, "the nodelist has no node named " + given, true);
    }

    /**
     * Returns the given node name or, if it is null, the machine's host name.
     *
     * @param effect completes the hint "--node NAME ...", which is shown if the host name is not in the nodelist
     */
    public static LocalName of(@Nullable String given, HostSystem host, String effect) {
        if (given != null) {
            return of(given);
        }
        String machine = host.hostName();
        return new LocalName(machine, "this machine's host name is " + machine + "; --node NAME " + effect, false);
    }
}
