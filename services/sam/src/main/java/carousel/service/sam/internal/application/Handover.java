package carousel.service.sam.internal.application;

import java.util.Map;

/**
 * The state of one application that a stopping supervisor passes to its successor, as in a bundle update.
 *
 * @param name the application's name
 * @param settings the application's configuration keys. They are passed unparsed, because the successor may be a
 *     different release that considers them invalid
 * @param isConfigured whether the application is defined in corosync.conf; if so, it keeps running only while that file
 *     defines it
 * @param snapshot the application's processes and counters
 */
public record Handover(String name, Map<String, String> settings, boolean isConfigured, ApplicationSnapshot snapshot) {}
