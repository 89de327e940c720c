package carousel.engine.internal.health;

import carousel.api.internal.ServiceId;
import carousel.api.internal.ServiceId.Kind;
import carousel.api.internal.ServiceOffer;
import carousel.api.internal.ServiceOffer.Caveat;
import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import java.nio.BufferUnderflowException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The offers of one node, and their format in a health message.
 *
 * <p>The message begins with a list in which a tag and a name identify each service. The two flags and the exact state
 * of each offer follow. The caveats come last.
 *
 * @param isComplete false if a bundle has not responded, so that the node may provide further services
 * @param isStopping whether the node's shutdown has begun
 */
record NodeOffers(List<ServiceOffer> list, boolean isComplete, boolean isStopping) {
    static final NodeOffers NONE = new NodeOffers(List.of(), true, false);

    private record Listed(String service, int ownerId, boolean needsQuorum, String reason) {}

    private record State(boolean isUsable, Set<Integer> missingParts) {}

    /** Returns the tag of a kind. The tags are part of the format, so they stay if the messages are reworded. */
    private static String tag(Kind kind) {
        return switch (kind) {
            case APPLICATION -> "application ";
            case FLOATING_ADDRESS -> "floating address ";
            case SINGLETON -> "singleton ";
            case SATELLITES -> "the satellites";
            case VIRTUAL_ADDRESS -> "virtual address ";
        };
    }

    NodeOffers whileStopping() {
        return new NodeOffers(list, isComplete, true);
    }

    void writeTo(Encoder out) {
        out.putList(list, (offer, part) -> {
            part.putString(tag(offer.service().kind()) + offer.service().name())
                    .putInt(offer.ownerId())
                    .putBoolean(offer.needsQuorum());
            NodeHealth.write(reason(offer), part);
        });
        out.putBoolean(isComplete).putBoolean(isStopping);
        out.putList(
                list,
                (offer, part) ->
                        part.putBoolean(offer.isUsable()).putList(offer.missingParts(), (id, ids) -> ids.putInt(id)));
        out.putList(list, (offer, part) -> part.putString(offer.caveat().name()));
    }

    /** Returns why a node could not take over all of a service, which is empty only if it could. */
    String reason(ServiceOffer offer) {
        if (isStopping) {
            return "It is shutting down.";
        }
        if (offer.isUsable() && offer.missingParts().isEmpty()) {
            return "";
        }
        return offer.reason().isEmpty() ? "It is not ready." : offer.reason();
    }

    /** @param release the sender's release */
    static NodeOffers read(Decoder in, String release) {
        List<Listed> listed =
                in.getList(part -> new Listed(part.getString(), part.getInt(), part.getBoolean(), part.getString()));
        boolean isComplete = in.getBoolean();
        boolean isStopping = in.getBoolean();
        List<State> states =
                in.getList(part -> new State(part.getBoolean(), new HashSet<>(part.getList(Decoder::getInt))));
        // For nodes of 0.8.0: they send no caveats, so their singletons count as unproven. They ignore those of others.
        List<String> caveats = release.startsWith("0.8.") ? List.of() : in.getList(Decoder::getString);
        if (states.size() != listed.size()) {
            throw new BufferUnderflowException();
        }
        List<ServiceOffer> offers = new ArrayList<>();
        for (int i = 0; i < listed.size(); i++) {
            Listed offer = listed.get(i);
            State state = states.get(i);
            String caveat = i < caveats.size() ? caveats.get(i) : "";
            serviceOf(offer.service())
                    .ifPresent(service -> offers.add(new ServiceOffer(
                            service,
                            offer.ownerId(),
                            offer.needsQuorum(),
                            state.isUsable(),
                            state.missingParts(),
                            offer.reason(),
                            caveatOf(caveat, service))));
        }
        // A later release can have a kind of service that this one cannot judge.
        return new NodeOffers(offers, isComplete && offers.size() == listed.size(), isStopping);
    }

    private static Caveat caveatOf(String name, ServiceId service) {
        return Stream.of(Caveat.values())
                .filter(caveat -> caveat.name().equals(name))
                .findAny()
                .orElse(service.kind() == Kind.SINGLETON ? Caveat.UNPROVEN : Caveat.NONE);
    }

    private static Optional<ServiceId> serviceOf(String tagAndName) {
        return Stream.of(Kind.values())
                .filter(kind -> tagAndName.startsWith(tag(kind)))
                .map(kind -> new ServiceId(kind, tagAndName.substring(tag(kind).length())))
                .findFirst();
    }
}
