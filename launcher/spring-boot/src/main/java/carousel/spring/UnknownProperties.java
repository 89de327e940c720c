package carousel.spring;

import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.core.env.Environment;

/**
 * Rejects a misspelt property, which would silently leave its default in effect. Spring's own check is not used,
 * because its report prints the value, which may be the key.
 */
final class UnknownProperties {
    private static final ConfigurationPropertyName PREFIX = ConfigurationPropertyName.of("carousel");

    /** @param hasElements whether the property is a list or a map, whose indexes and keys extend its name */
    private record Known(ConfigurationPropertyName name, boolean hasElements) {
        boolean covers(ConfigurationPropertyName other) {
            return name.equals(other) || (hasElements && name.isAncestorOf(other));
        }
    }

    private UnknownProperties() {}

    /**
     * Throws {@link IllegalStateException} if a name with the prefix is unknown. Like Spring, it skips environment
     * variables and system properties, where Kubernetes and build tools define names of their own.
     */
    static void check(Environment environment) {
        List<Known> known = new ArrayList<>(List.of(new Known(PREFIX.append("enabled"), false)));
        addComponents(CarouselProperties.class, PREFIX, known);
        Set<String> unknown = new TreeSet<>();
        UnboundElementsSourceFilter isChecked = new UnboundElementsSourceFilter();
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
            if (source instanceof IterableConfigurationPropertySource names && isChecked.apply(source)) {
                names.stream()
                        .filter(name ->
                                PREFIX.isAncestorOf(name) && known.stream().noneMatch(each -> each.covers(name)))
                        .forEach(name -> unknown.add(name.toString()));
            }
        }
        if (!unknown.isEmpty()) {
            throw new IllegalStateException("Carousel has no property " + String.join(" or ", unknown)
                    + ". Remove it, or use one of these names: "
                    + String.join(
                            ", ",
                            known.stream()
                                    .map(each -> each.name().toString())
                                    .sorted()
                                    .toList()) + ".");
        }
    }

    private static void addComponents(Class<?> record, ConfigurationPropertyName parent, List<Known> known) {
        for (RecordComponent component : record.getRecordComponents()) {
            ConfigurationPropertyName name = parent.append(DataObjectPropertyName.toDashedForm(component.getName()));
            Class<?> type = component.getType();
            known.add(new Known(name, Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type)));
            if (type.isRecord()) {
                addComponents(type, name, known);
            }
        }
    }
}
