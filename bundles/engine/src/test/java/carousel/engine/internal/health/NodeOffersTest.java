package carousel.engine.internal.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import carousel.api.internal.ServiceId;
import carousel.api.internal.ServiceId.Kind;
import carousel.api.internal.ServiceOffer;
import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Compares the format with that of release 0.8.0, which has no caveats. */
class NodeOffersTest {
    private record Released(String service, int ownerId, boolean needsQuorum, String obstacle) {}

    private static final List<Released> RELEASED = List.of(
            new Released("singleton db", 1, true, "It is in standby."),
            new Released("application singleton x", 0, false, ""),
            new Released("floating address web", 2, true, ""),
            new Released("virtual address shop", 0, false, ""),
            new Released("the satellites", 0, false, ""));

    private static final List<ServiceOffer> TYPED = List.of(
            ServiceOffer.unusable(new ServiceId(Kind.SINGLETON, "db"), 1, true, "It is in standby.")
                    .with(ServiceOffer.Caveat.UNPROVEN),
            ServiceOffer.usable(new ServiceId(Kind.APPLICATION, "singleton x"), 0, false),
            ServiceOffer.usable(new ServiceId(Kind.FLOATING_ADDRESS, "web"), 2, true),
            ServiceOffer.usable(new ServiceId(Kind.VIRTUAL_ADDRESS, "shop"), 0, false),
            ServiceOffer.usable(ServiceId.SATELLITES, 0, false));

    private static NodeOffers fromRelease(List<Released> offers) {
        Encoder out = new Encoder()
                .putList(
                        offers,
                        (offer, part) -> part.putString(offer.service())
                                .putInt(offer.ownerId())
                                .putBoolean(offer.needsQuorum())
                                .putString(offer.obstacle()))
                .putBoolean(true)
                .putBoolean(false)
                .putList(
                        offers,
                        (offer, part) -> part.putBoolean(offer.obstacle().isEmpty())
                                .putList(List.<Integer>of(), (id, ids) -> ids.putInt(id)));
        return NodeOffers.read(new Decoder(out.toBuffer()), "0.8.0");
    }

    private static List<Released> forRelease(NodeOffers offers) {
        Encoder out = new Encoder();
        offers.writeTo(out);
        return new Decoder(out.toBuffer())
                .getList(in -> new Released(in.getString(), in.getInt(), in.getBoolean(), in.getString()));
    }

    @Test
    void exchangesEveryKindWithThePreviousRelease() {
        assertEquals(new NodeOffers(TYPED, true, false), fromRelease(RELEASED));
        assertEquals(RELEASED, forRelease(new NodeOffers(TYPED, true, false)));
    }

    @Test
    void previousReleaseTakesNoStoppingNodeOrPartialOfferForASuccessor() {
        ServiceOffer partial = new ServiceOffer(ServiceId.SATELLITES, 0, false, true, Set.of(1001), "");
        for (NodeOffers offers :
                List.of(new NodeOffers(TYPED, true, true), new NodeOffers(List.of(partial), true, false))) {
            forRelease(offers).forEach(offer -> assertFalse(offer.obstacle().isEmpty(), offer::toString));
        }
    }

    @Test
    void unknownKindMakesTheListIncomplete() {
        assertEquals(
                new NodeOffers(List.of(), false, false), fromRelease(List.of(new Released("clone x", 0, false, ""))));
    }
}
