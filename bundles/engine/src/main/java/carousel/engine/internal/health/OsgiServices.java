package carousel.engine.internal.health;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;

/** Looks services up for each use. The framework releases a service when its bundle or the engine stops. */
record OsgiServices(BundleContext context) implements NodeServices {
    @Override
    public <S> List<Found<S>> all(Class<S> type) {
        List<ServiceReference<S>> references;
        try {
            references = new ArrayList<>(context.getServiceReferences(type, null));
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
        references.sort(Comparator.reverseOrder());
        List<Found<S>> found = new ArrayList<>();
        for (ServiceReference<S> reference : references) {
            Bundle bundle = reference.getBundle();
            S service = context.getService(reference);
            if (bundle != null && service != null) {
                found.add(new Found<>(service, String.valueOf(bundle.getSymbolicName())));
            }
        }
        return found;
    }

    @Override
    public BundleState stateOf(String symbolicName) {
        BundleState state = BundleState.ABSENT;
        for (Bundle bundle : context.getBundles()) {
            if (symbolicName.equals(bundle.getSymbolicName()) && state != BundleState.ACTIVE) {
                state = bundle.getState() == Bundle.ACTIVE ? BundleState.ACTIVE : BundleState.STOPPED;
            }
        }
        return state;
    }
}
