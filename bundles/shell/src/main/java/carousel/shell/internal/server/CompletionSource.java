package carousel.shell.internal.server;

import java.util.List;

/** Supplies the names that tab completion offers. Each method returns an empty list if its data is unavailable. */
interface CompletionSource {
    List<String> bundleNames();

    List<String> componentNames();

    List<String> groupNames();

    /** Returns the keys of a map that have this prefix. */
    List<String> keyNames(boolean statistics, String prefix);

    List<String> nodeIds();

    List<String> nodeNames();

    /** Returns every argument that selects a link, such as {@code 2} or {@code node2/0}. */
    List<String> links();
}
