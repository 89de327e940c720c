package carousel.service.sam.internal.config;

import carousel.api.sam.Application;
import java.util.List;
import java.util.SortedMap;

/** The valid applications of the {@code sam} section in file order, and the error of each invalid one by name. */
public record SamConfiguration(List<Application> applications, SortedMap<String, String> rejected) {}
