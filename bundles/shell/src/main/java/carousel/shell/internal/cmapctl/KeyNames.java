package carousel.shell.internal.cmapctl;

import java.util.List;

/** Supplies the keys of the configuration and statistics maps for tab completion. */
public interface KeyNames {
    /** Returns the keys with this prefix, or an empty list if no node is running. */
    List<String> keyNames(boolean statistics, String prefix);
}
