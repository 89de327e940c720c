package carousel.shell.internal.cpgtool;

import java.util.List;

/** Supplies the names of the process groups for tab completion. */
public interface GroupNames {
    /** Returns the current group names, or an empty list if no node is running. */
    List<String> groupNames();
}
