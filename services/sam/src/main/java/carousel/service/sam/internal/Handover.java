package carousel.service.sam.internal;

import carousel.service.sam.internal.application.ApplicationSnapshot;
import java.util.Map;

/**
 * One application on its way from a stopping supervisor to the next.
 *
 * @param name the application's name
 * @param settings its keys. They stay unparsed, because the next supervisor may be of a release that rejects them
 * @param isConfigured whether corosync.conf decides if it keeps running
 * @param snapshot its processes and counters
 */
record Handover(String name, Map<String, String> settings, boolean isConfigured, ApplicationSnapshot snapshot) {}
