package carousel.shell.internal.view;

import carousel.api.internal.providers.ProviderStatus;
import carousel.api.knet.LinkStatus;
import carousel.api.node.NodeStatus;
import carousel.shell.internal.view.Provider.Kind;
import carousel.text.Colour;
import carousel.text.Printable;
import carousel.text.TextTable;
import carousel.text.json.Json;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Formats the providers and shows which of them the node uses. */
final class ProvidersText {
    private static final String NONE = "none";
    private static final String LOOPBACK = "loopback";

    /** How the node uses a provider. */
    private enum Use {
        IN_USE("in use"),
        /** Another provider with the same name is in use. */
        STANDING_BY("spare"),
        UNUSED("-"),
        NO_SERVICE("no service"),
        /** The configuration names a provider that is not installed. */
        MISSING("configured, no provider");

        private final String label;

        Use(String label) {
            this.label = label;
        }
    }

    private record Row(Kind kind, String name, @Nullable Provider provider, Use use, String reasonUnused) {}

    private ProvidersText() {}

    /**
     * Formats the providers as a table.
     *
     * @param chosen the link manager's report
     * @param status null if no node is running
     */
    static TextTable of(List<Provider> providers, List<ProviderStatus> chosen, @Nullable NodeStatus status) {
        TextTable table = new TextTable("KIND", "NAME", "BUNDLE", "VERSION", "ID", "STATE", "USE");
        for (Row row : rows(providers, chosen, status)) {
            Provider provider = row.provider;
            Object use = switch (row.use) {
                case IN_USE -> Colour.goodOrBad(true, row.use.label);
                case NO_SERVICE, MISSING -> Colour.goodOrBad(false, row.use.label);
                default -> row.use.label;
            };
            if (provider == null) {
                table.row(row.kind.title(), row.name, "-", "-", "-", "-", use);
            } else {
                table.row(
                        row.kind.title(),
                        row.name,
                        provider.bundle(),
                        provider.version(),
                        provider.bundleId(),
                        provider.state(),
                        use);
            }
        }
        return table;
    }

    /** Formats the providers as JSON. The entry of a missing provider has no bundle fields. */
    static String json(
            List<Provider> providers,
            List<ProviderStatus> chosen,
            @Nullable NodeStatus status,
            List<DeployedBundle> deployed) {
        record Listing(List<Object> providers, List<DeployedBundle> deployed) {}
        return Json.text(new Listing(
                rows(providers, chosen, status).stream()
                        .map(ProvidersText::json)
                        .toList(),
                deployed));
    }

    private static Object json(Row row) {
        record Named(Kind kind, String name, Use use) {}
        record Source(String bundle, String version, long bundleId, String bundleState, String reasonUnused) {}
        Provider provider = row.provider;
        return Json.merge(
                new Named(row.kind, row.name, row.use),
                provider == null
                        ? null
                        : new Source(
                                provider.bundle(),
                                provider.version(),
                                provider.bundleId(),
                                provider.state(),
                                row.reasonUnused));
    }

    /** Says why deployed bundles' providers are unused. Returns an empty string if there are none. */
    static String reasons(
            List<Provider> providers, List<ProviderStatus> chosen, @Nullable NodeStatus status, Set<Long> deployedIds) {
        StringBuilder text = new StringBuilder();
        for (Row row : rows(providers, chosen, status)) {
            Provider provider = row.provider;
            if (provider != null && row.use != Use.IN_USE && deployedIds.contains(provider.bundleId())) {
                text.append("\n  ")
                        .append(Printable.of(row.kind.title() + " " + row.name + " of " + provider.bundle() + ": "
                                + row.reasonUnused));
            }
        }
        return text.isEmpty() ? "" : "\n\nDeployed but unused:" + text;
    }

    private static List<Row> rows(List<Provider> providers, List<ProviderStatus> chosen, @Nullable NodeStatus status) {
        List<Row> rows = new ArrayList<>();
        for (Kind kind : Kind.values()) {
            Set<String> wanted = status == null ? Set.of() : wanted(kind, status);
            Set<String> missing = new TreeSet<>(wanted);
            for (Provider provider : providers) {
                if (provider.kind() != kind) {
                    continue;
                }
                if (!provider.registered()) {
                    String reason =
                            "it is not registered; \"carousel bundle:diag " + provider.bundleId() + "\" shows why";
                    rows.add(new Row(kind, provider.name(), provider, Use.NO_SERVICE, reason));
                    continue;
                }
                boolean isFirstWanted = missing.remove(provider.name());
                String reason =
                        kind == Kind.SERVICE ? reasonOfService(isFirstWanted) : reasonOfLinkManager(provider, chosen);
                Use unused = wanted.contains(provider.name()) ? Use.STANDING_BY : Use.UNUSED;
                rows.add(new Row(kind, provider.name(), provider, reason.isEmpty() ? Use.IN_USE : unused, reason));
            }
            missing.forEach(name -> rows.add(new Row(kind, name, null, Use.MISSING, "")));
        }
        return rows;
    }

    private static String reasonOfService(boolean isAttached) {
        return isAttached ? "" : "it is not attached; \"carousel services\" shows its state";
    }

    private static String reasonOfLinkManager(Provider provider, List<ProviderStatus> chosen) {
        return chosen.stream()
                .filter(status -> status.namespace().equals(provider.kind().namespace())
                        && status.name().equals(provider.name())
                        && status.bundleId() == provider.bundleId())
                .map(ProviderStatus::reasonUnused)
                .min(Comparator.comparingInt(String::length)) // One provider in use counts for its whole bundle.
                .orElse(chosen.isEmpty() ? "this node does not run the transport knet" : "it has only just started");
    }

    private static Set<String> wanted(Kind kind, NodeStatus status) {
        Set<String> names = new TreeSet<>();
        switch (kind) {
            case TRANSPORT ->
                status.links().stream()
                        .map(LinkStatus::transport)
                        .filter(name -> !name.equals(LOOPBACK))
                        .forEach(names::add);
            case COMPRESSION -> names.add(firstWord(status.compressionModel()));
            case CRYPTO -> names.add(firstWord(status.cryptoModel()));
            case SERVICE -> names.addAll(status.services().values());
        }
        names.remove(NONE);
        names.remove("");
        return names;
    }

    /** Returns the model name from a description that consists of the name, a space and the settings. */
    private static String firstWord(String text) {
        return text.split(" ", 2)[0];
    }
}
