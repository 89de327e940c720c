package carousel.service.sam.internal;

import carousel.service.sam.internal.application.ApplicationSnapshot;
import java.util.Map;

/**
 * The state of one application that a stopping supervisor passes to its successor, as in a bundle update.
 *
 * @param name the application's name
 * @param settings its keys. They stay unparsed, because the next supervisor may be of a release that rejects them
 * @param isConfigured whether it comes from corosync.conf, which then decides if it keeps running
 * @param snapshot its processes and counters
 */
record Handover(String name, Map<String, String> settings, boolean isConfigured, ApplicationSnapshot snapshot) {}
