package carousel.service.sam.internal.config;

import carousel.api.sam.Application;
import java.util.List;
import java.util.SortedMap;

/**
 * The {@code sam} section of corosync.conf.
 *
 * @param applications the valid applications, in file order
 * @param rejected the error message for each invalid application, by name
 */
public record SamConfiguration(List<Application> applications, SortedMap<String, String> rejected) {}
