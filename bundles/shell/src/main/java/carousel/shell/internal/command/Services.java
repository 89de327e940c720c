package carousel.shell.internal.command;

import carousel.text.command.CommandFailure;
import java.util.Optional;
import org.osgi.framework.BundleContext;

/** Looks up the OSGi services of built-in commands when they run. */
public interface Services {
    <T> Optional<T> find(Class<T> type);

    /** Returns a service, or fails with the name of the bundle that provides it. */
    default <T> T require(Class<T> type, String bundle) throws CommandFailure {
        return find(type)
                .orElseThrow(() -> new CommandFailure("This command needs the bundle " + bundle
                        + ", which is not running. Run \"bundle:diag " + bundle + "\" for the reason."));
    }

    /** Returns the services of a framework. It releases them when they are unregistered or this bundle stops. */
    static Services of(BundleContext context) {
        return new Services() {
            @Override
            public <T> Optional<T> find(Class<T> type) {
                return Optional.ofNullable(context.getServiceReference(type)).map(context::getService);
            }
        };
    }
}
