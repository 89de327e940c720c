package carousel.knet.internal;

/**
 * The bundle that registered a provider.
 *
 * @param bundle its symbolic name, version and id, for the log
 */
record ProviderOrigin(long bundleId, String bundle) {
    /** The origin of a provider outside a framework. */
    static final ProviderOrigin UNKNOWN = new ProviderOrigin(-1, "");
}
