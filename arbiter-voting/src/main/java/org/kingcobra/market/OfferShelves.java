package org.kingcobra.market;

import com.google.common.collect.Iterables;
import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.LeasedMap;
import org.kingcobra.bft.service.MapRange;
import org.kingcobra.bft.service.ServiceIndex;
import org.kingcobra.market.OfferCatalog.OfferKey;
import org.kingcobra.market.OfferCatalog.StoredOffer;

/**
 * Sorts the offers of each type by price, so that an order reads only a few of them.
 *
 * <p>In a single list, cheap offers that no order can take would hide all others. So each party has its own lists, called
 * <i>shelves</i>, and keys without a party share theirs. Slow offers and offers with a low warranty lie on separate shelves,
 * so an order on the default terms never has to pass over them.
 *
 * <p>The index keys are stored. A change of {@link Shelf#of} or {@link Listing#of} requires a new index.
 */
final class OfferShelves {
    /** @param isSetAside whether the {@link OfferInspector} has found that the sellers can serve nobody */
    record Shelf(TypeId type, boolean isSetAside, Optional<ClientId> party, boolean isSlow, boolean hasLowWarranty) {
        static Shelf of(StoredOffer stored) {
            ServiceOffer offer = stored.offer();
            return new Shelf(
                    offer.type(),
                    stored.recheck().isPresent(),
                    stored.party(),
                    offer.leastTimeFrameMicros() > MarketLimits.HOUR_MICROS,
                    !OrderTerms.DEFAULT.allowsWarranty(offer, stored.terms()));
        }
    }

    /** The index key of an offer. It holds all that decides whether the offer suits an order. */
    record Listing(Shelf shelf, long price, Optional<Details> details) {
        static Listing of(StoredOffer stored) {
            ServiceOffer offer = stored.offer();
            return new Listing(
                    Shelf.of(stored),
                    offer.price(),
                    Optional.of(new Details(
                            offer.provider(), offer.timeFrameMicros(), offer.warranty(), offer.sinceSequence())));
        }

        /** The position before a shelf's offers at a price. Only such bounds lack details. */
        private static Listing bound(Shelf shelf, long price) {
            return new Listing(shelf, price, Optional.empty());
        }

        ClientId provider() {
            return details.orElseThrow().provider;
        }
    }

    record Details(ClientId provider, long timeFrameMicros, long warranty, long sinceSequence) {}

    private static final Comparator<Listing> BY_PRICE =
            Comparator.comparingLong(Listing::price).thenComparing(Listing::provider);

    private final LeasedMap<OfferKey, StoredOffer> offers;
    private final ServiceIndex<Listing, OfferKey, StoredOffer> index;

    OfferShelves(Definition service, LeasedMap<OfferKey, StoredOffer> offers) {
        this.offers = offers;
        index = service.since(2).index(offers, "shelves", Listing.class, Listing::of);
    }

    /** It is false for a few clock readings after the switch from release 1. */
    boolean isReady() {
        return index.isReady();
    }

    /** The offers of one shelf that is not empty. */
    interface Stock {
        Listing cheapest();

        /** The offers from a price on, cheapest first. Those at that price begin at a seller's key, and wrap around. */
        Iterator<Listing> from(long price, ClientId start);
    }

    /** The shelves of a type that are in use, or those that are set aside. Each takes one lookup. */
    List<Stock> of(TypeId type, boolean isSetAside) {
        if (!isReady()) {
            return unindexed(type, isSetAside);
        }
        List<Stock> found = new ArrayList<>();
        Shelf first = new Shelf(type, isSetAside, Optional.empty(), /* isSlow= */ false, /* hasLowWarranty= */ false);
        Optional<Listing> next = index.from(Listing.bound(first, 0)).keys().findFirst();
        while (next.filter(each -> each.shelf.type.equals(type) && each.shelf.isSetAside == isSetAside)
                .isPresent()) {
            found.add(new Indexed(next.orElseThrow(), index));
            next = index.from(Listing.bound(next.orElseThrow().shelf, Long.MAX_VALUE))
                    .keys()
                    .findFirst();
        }
        return found;
    }

    /** The offers of a shelf, cheapest first. The index must be ready. */
    Stream<Listing> on(Shelf shelf) {
        return index.withPrefix(shelf).keys();
    }

    Stream<Listing> cheapestFirst(TypeId type) {
        List<Iterator<Listing>> all = Stream.of(false, true)
                .flatMap(isSetAside -> of(type, isSetAside).stream())
                .map(stock -> stock.from(0, stock.cheapest().provider()))
                .toList();
        return Streams.stream(Iterators.mergeSorted(all, BY_PRICE));
    }

    /** Sorts the offers while the index is being built. Release 1 had at most {@link MarketLimits#OFFERS}, which fit one command. */
    private List<Stock> unindexed(TypeId type, boolean isSetAside) {
        Map<Shelf, List<Listing>> byShelf = offers.all()
                .withPrefix(type)
                .values()
                .limit(MarketLimits.OFFERS)
                .map(Listing::of)
                .filter(listing -> listing.shelf.isSetAside == isSetAside)
                .sorted(BY_PRICE)
                .collect(Collectors.groupingBy(Listing::shelf, LinkedHashMap::new, Collectors.toList()));
        return byShelf.values().stream().<Stock>map(Sorted::new).toList();
    }

    private record Indexed(Listing cheapest, MapRange<Listing, ?> index) implements Stock {
        @Override
        public Iterator<Listing> from(long price, ClientId start) {
            Shelf shelf = cheapest.shelf;
            Listing middle = new Listing(shelf, price, Optional.of(new Details(start, 0, 0, 0)));
            List<MapRange<Listing, ?>> parts = List.of(
                    index.withPrefix(shelf, price).from(middle),
                    index.withPrefix(shelf, price).lessThan(middle),
                    index.withPrefix(shelf).from(Listing.bound(shelf, price + 1)));
            return Iterables.concat(Lists.transform(parts, Indexed::lazily)).iterator();
        }

        private static Iterable<Listing> lazily(MapRange<Listing, ?> part) {
            return () -> part.keys().iterator();
        }
    }

    private record Sorted(List<Listing> listings) implements Stock {
        @Override
        public Listing cheapest() {
            return listings.get(0);
        }

        @Override
        public Iterator<Listing> from(long price, ClientId start) {
            return Iterators.filter(listings.iterator(), listing -> listing.price >= price);
        }
    }
}
