package carousel.api.internal.providers;

/**
 * Whether the link manager uses a registered transport, crypto or compression provider. Immutable.
 *
 * @param namespace the constant {@code NAMESPACE} of the provider's interface
 * @param name the name of the transport or model
 * @param bundleId the bundle that registered the provider, or -1 outside a framework
 * @param reasonUnused a clause that says why the provider is not used; empty if it is in use
 */
public record ProviderStatus(String namespace, String name, long bundleId, String reasonUnused) {
    /** Returns whether packets pass through this provider. */
    public boolean isInUse() {
        return reasonUnused.isEmpty();
    }
}
