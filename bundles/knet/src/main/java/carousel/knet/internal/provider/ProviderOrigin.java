package carousel.knet.internal.provider;

/**
 * The bundle that registered a provider.
 *
 * @param version the major, minor and micro version and the qualifier, in a form that sorts as a string
 * @param bundle its symbolic name, version and id, for the log
 */
public record ProviderOrigin(long bundleId, String name, String version, Source source, String bundle) {
    /** The origin of a provider outside a framework. */
    public static final ProviderOrigin UNKNOWN = new ProviderOrigin(-1, "");

    /** How a bundle came to the node. Among equal versions, a later constant is preferred. */
    public enum Source {
        SPARE,
        DISTRIBUTION,
        LOCAL,
        CLUSTER
    }

    /** Describes a bundle of which no other version exists. */
    public ProviderOrigin(long bundleId, String bundle) {
        this(bundleId, "", "", Source.DISTRIBUTION, bundle);
    }

    /** Returns whether the provider is one of Carousel's own, whose format the build has checked. */
    boolean isBuiltIn() {
        return source == Source.DISTRIBUTION && (name.isEmpty() || name.startsWith("carousel."));
    }

    /** Returns whether this is a later version of the other bundle, and so takes over from it. */
    public boolean succeeds(ProviderOrigin other) {
        if (name.isEmpty() || !name.equals(other.name)) {
            return false;
        }
        boolean decidesBySource =
                source == Source.SPARE || other.source == Source.SPARE || version.equals(other.version);
        return (decidesBySource ? source.compareTo(other.source) : version.compareTo(other.version)) > 0;
    }
}
