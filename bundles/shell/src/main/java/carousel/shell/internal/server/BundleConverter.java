package carousel.shell.internal.server;

import carousel.shell.internal.bundle.Bundles;
import org.apache.felix.service.command.Converter;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;

/**
 * Lets any command with a parameter of the type {@link Bundle} accept a bundle id or symbolic name. A name selects the highest
 * version.
 */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        property = Converter.CONVERTER_CLASSES + "=org.osgi.framework.Bundle")
public final class BundleConverter implements Converter {
    private final BundleContext context;

    @Activate
    public BundleConverter(BundleContext context) {
        this.context = context;
    }

    @Override
    public @Nullable Object convert(Class<?> desiredType, Object in) {
        if (desiredType != Bundle.class || !(in instanceof CharSequence || in instanceof Number)) {
            return null;
        }
        return new Bundles(context).find(in.toString()).orElse(null);
    }

    /** Leaves the formatting of bundles to Gogo. */
    @Override
    public @Nullable CharSequence format(Object target, int level, Converter escape) {
        return null;
    }
}
