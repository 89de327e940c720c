package carousel.launcher.demo;

import java.util.List;

/** Displays the demo's nodes. Called from a single thread. */
interface DemoView {
    /** Displays the current state of the nodes. Called periodically. */
    void show(List<DemoNodeState> reports, Comparison comparison);

    /** Displays the result of a user action. */
    void event(String text);
}
