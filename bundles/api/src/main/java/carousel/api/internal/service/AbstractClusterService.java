package carousel.api.internal.service;

import carousel.api.service.ClusterService;
import org.osgi.annotation.versioning.ConsumerType;

/** A base class for a {@link ClusterService} whose id, name and description are constants. */
@ConsumerType
public abstract class AbstractClusterService implements ClusterService {
    private final int id;
    private final String name;
    private final String description;

    /** Takes the values that {@link #id}, {@link #name} and {@link #description} return. */
    protected AbstractClusterService(int id, String name, String description) {
        this.id = id;
        this.name = name;
        this.description = description;
    }

    @Override
    public final int id() {
        return id;
    }

    @Override
    public final String name() {
        return name;
    }

    @Override
    public final String description() {
        return description;
    }
}
