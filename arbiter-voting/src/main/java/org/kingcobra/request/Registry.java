package org.kingcobra.request;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.bft.state.ReplicatedMap;
import org.kingcobra.bft.state.StateSpace;
import org.kingcobra.bft.state.WorkMeter;
import org.kingcobra.request.Removal.Kind;
import org.kingcobra.request.wire.OfferList;
import org.kingcobra.request.wire.OfferState;

/** Which kinds of service there are, and who offers which (M-REQ-03, M-REQ-07). */
final class Registry {
    /** What it costs to look at one offer. */
    private static final int OFFER_STEPS = 32;

    private final ReplicatedMap<TypeId, RequestType> types;
    private final Places<TypeId> placesOfTypes;
    private final ReplicatedMap<OfferKey, Quoted> offers;
    private final Places<OfferKey> placesOfOffers;
    private final WorkMeter work;

    /**
     * An offer as it is kept.
     *
     * @param typeName of the type that was meant: an offer is void once its type's number means something else
     */
    private record Quoted(ServiceOffer offer, String typeName) {
        static final Codec<Quoted> CODEC = Codec.message(
                OfferState.parser(),
                quoted -> OfferState.newBuilder()
                        .setOffer(quoted.offer.toWire())
                        .setTypeName(quoted.typeName)
                        .build(),
                state -> new Quoted(ServiceOffer.of(state.getOffer()), state.getTypeName()));
    }

    Registry(StateSpace state) {
        work = state.work();
        types = state.map("types", TypeId.CODEC, RequestType.CODEC);
        placesOfTypes = new Places<>(
                state,
                "types",
                TypeId.CODEC,
                MarketLimits.places(MarketLimits.TYPES, MarketLimits.TYPES_PER_CLIENT),
                this::removeType);
        offers = state.map("offers", OfferKey.CODEC, Quoted.CODEC);
        placesOfOffers = new Places<>(
                state,
                "offers",
                OfferKey.CODEC,
                MarketLimits.places(MarketLimits.OFFERS, MarketLimits.OFFERS_PER_CLIENT),
                this::removeOffer);
    }

    Reply define(Call call, TypeId type, String name) {
        if (types.contains(type)) {
            return Reply.refused(MarketStatus.TYPE_ALREADY_DEFINED);
        }
        Optional<Reply> noPlace = placesOfTypes.take(call, type);
        if (noPlace.isPresent()) {
            return noPlace.get();
        }
        types.put(type, new RequestType(name, call.client()));
        return Reply.DONE;
    }

    Reply delete(Call call, TypeId type) {
        if (!types.contains(type)) {
            return Reply.refused(MarketStatus.TYPE_UNKNOWN);
        }
        if (!placesOfTypes.isOwnedBy(type, call.client())) {
            return Reply.refused(MarketStatus.NOT_THE_OWNER);
        }
        if (offersOf(type).findFirst().isPresent()) {
            return Reply.refused(MarketStatus.TYPE_IS_OFFERED);
        }
        placesOfTypes.remove(type);
        return Reply.DONE;
    }

    private Removal removeType(TypeId type) {
        ClientId definer = types.get(type).orElseThrow().definer();
        types.remove(type);
        return new Removal(Kind.TYPE, Integer.toString(type.number()), definer);
    }

    /** A second registration is a new quote; requests already published keep the price they were agreed at. */
    Reply register(Call call, ServiceOffer offer) {
        OfferKey key = new OfferKey(offer.type(), offer.provider());
        Optional<RequestType> type = types.get(offer.type());
        if (type.isEmpty()) {
            return Reply.refused(MarketStatus.TYPE_UNKNOWN);
        }
        Optional<Reply> noPlace = placesOfOffers.isTaken(key) ? Optional.empty() : placesOfOffers.take(call, key);
        if (noPlace.isPresent()) {
            return noPlace.get();
        }
        offers.put(key, new Quoted(offer, type.get().name()));
        use(call, key);
        return Reply.DONE;
    }

    /** An offer that is asked for does not lapse, nor does its type. */
    void use(Call call, OfferKey offer) {
        placesOfOffers.use(call, offer);
        placesOfTypes.use(call, offer.type());
    }

    /** Requests already published are still to be replied to. */
    Reply deregister(TypeId type, ClientId provider) {
        OfferKey key = new OfferKey(type, provider);
        if (!placesOfOffers.isTaken(key)) {
            return Reply.refused(types.contains(type) ? MarketStatus.NOT_OFFERED : MarketStatus.TYPE_UNKNOWN);
        }
        placesOfOffers.remove(key);
        return Reply.DONE;
    }

    private Removal removeOffer(OfferKey key) {
        offers.remove(key);
        return new Removal(Kind.OFFER, Integer.toString(key.type().number()), key.provider());
    }

    /** One page of the offers of a type, by provider, from one on. */
    Reply list(TypeId type, ClientId fromProvider) {
        if (!types.contains(type)) {
            return Reply.refused(MarketStatus.TYPE_UNKNOWN);
        }
        List<ServiceOffer> page = offersFrom(new OfferKey(type, fromProvider))
                .limit(MarketLimits.LISTED_OFFERS + 1)
                .toList();
        OfferList.Builder list = OfferList.newBuilder();
        page.stream()
                .limit(MarketLimits.LISTED_OFFERS)
                .map(ServiceOffer::toWire)
                .forEach(list::addOffers);
        if (page.size() > MarketLimits.LISTED_OFFERS) {
            list.setNextProvider(page.get(MarketLimits.LISTED_OFFERS).provider().key());
        }
        return Reply.done(list.build().toByteString());
    }

    boolean knows(TypeId type) {
        return types.contains(type);
    }

    Optional<RequestType> type(TypeId type) {
        return types.get(type);
    }

    Optional<ServiceOffer> offer(TypeId type, ClientId provider) {
        return quoted(type, provider).map(Quoted::offer);
    }

    private Optional<Quoted> quoted(TypeId type, ClientId provider) {
        return offers.get(new OfferKey(type, provider))
                .filter(quoted -> types.get(type)
                        .filter(meant -> meant.name().equals(quoted.typeName))
                        .isPresent());
    }

    Stream<ServiceOffer> offersOf(TypeId type) {
        return offersFrom(OfferKey.least(type));
    }

    /** Valid offers of one type, by provider. */
    private Stream<ServiceOffer> offersFrom(OfferKey first) {
        String meaning = types.get(first.type()).map(RequestType::name).orElse("");
        return offers.view().tailMap(first, true).values().stream()
                .takeWhile(quoted -> {
                    work.spend(OFFER_STEPS);
                    return quoted.offer.type().equals(first.type());
                })
                .filter(quoted -> quoted.typeName.equals(meaning))
                .map(Quoted::offer);
    }

    /** Removes some of what nobody has offered or asked for in a long time. */
    void lapse(Call call) {
        placesOfOffers.lapse(call);
        placesOfTypes.lapse(call);
    }
}
