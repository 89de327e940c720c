package carousel.shell.internal.server;

import java.util.List;

/** Supplies the names that tab completion offers. Each method returns an empty list if its data is unavailable. */
interface CompletionSource {
    /** Returns the symbolic names of all bundles. */
    List<String> bundleNames();

    /** Returns the names of the process groups. */
    List<String> groupNames();

    /** Returns the keys of a map that have this prefix. */
    List<String> keyNames(boolean statistics, String prefix);

    /** Returns the ids of all configured nodes. */
    List<String> nodeIds();

    /** Returns the names of all configured nodes. */
    List<String> nodeNames();

    /** Returns every argument that selects a link, such as {@code 2} or {@code node2/0}. */
    List<String> links();
}
