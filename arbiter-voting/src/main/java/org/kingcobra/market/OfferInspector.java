package org.kingcobra.market;

import com.google.common.collect.Comparators;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.mac.Money;
import org.kingcobra.market.OfferCatalog.OfferKey;
import org.kingcobra.market.OfferCatalog.OfferRegistered;
import org.kingcobra.market.OfferShelves.Listing;
import org.kingcobra.market.OfferShelves.Shelf;

/**
 * Keeps the cheap end of each shelf free of offers that can serve nobody.
 *
 * <p>An offer stays when its seller leaves the court, is suspended or revoked, or runs out of money. An order passes over only a
 * few offers, so many such offers would hide the others. An order or a registration that meets one starts an inspection, which
 * runs in timers and sets them aside. Each is then checked again at growing intervals, and returns when its seller can serve.
 *
 * <p>A shelf that an order can read completely is left alone, so the ranking of a small market is exact.
 */
final class OfferInspector {
    private static final int OFFERS_PER_RUN = 64;
    private static final Duration FIRST_RECHECK = Duration.ofMinutes(1);
    private static final Duration RECHECK_MAX = Duration.ofDays(1);

    /** A buyer that holds none of a seller's warranties. */
    private static final ClientId NEW_BUYER = Money.account(MarketService.TAG);

    private record ShelfInspection(Shelf shelf) {}

    private record OfferRecheck(OfferKey offer, Duration delay) {}

    private final OfferCatalog catalog;
    private final BiPredicate<ClientId, Invocation> maySell;

    OfferInspector(Definition service, OfferCatalog catalog, BiPredicate<ClientId, Invocation> maySell) {
        this.catalog = catalog;
        this.maySell = maySell;
        service.timer(ShelfInspection.class, (due, call) -> inspect(due.shelf, call));
        service.timer(OfferRecheck.class, this::recheck);
        service.on(OfferRegistered.class, (event, call) -> {
            if (catalog.shelves().isReady()) {
                catalog.shelves().on(event.shelf()).findFirst().ifPresent(cheapest -> report(cheapest, call));
            }
        });
    }

    /** Starts an inspection of an offer's shelf if the offer does not belong there, and the shelf is long. */
    void report(Listing listing, Invocation call) {
        if (catalog.shelves().isReady()
                && (isMisplaced(listing) || !canServe(keyOf(listing), call))
                && isLong(listing.shelf())) {
            MarketService.onAccountOf(
                    listing.provider(),
                    call,
                    () -> call.afterRunningTime(Duration.ZERO, new ShelfInspection(listing.shelf())));
        }
    }

    private boolean isLong(Shelf shelf) {
        return catalog.shelves()
                .on(shelf)
                .skip(MarketLimits.SKIPPED_OFFERS)
                .findFirst()
                .isPresent();
    }

    private void inspect(Shelf shelf, Invocation call) {
        List<Listing> cheapest =
                catalog.shelves().on(shelf).limit(OFFERS_PER_RUN).toList();
        boolean hasMoved = false;
        for (Listing listing : cheapest) {
            if (!canServe(keyOf(listing), call)) {
                setAside(keyOf(listing), FIRST_RECHECK, call);
                hasMoved = true;
            } else if (isMisplaced(listing)) {
                catalog.shelve(keyOf(listing), Optional.empty(), call);
                hasMoved = true;
            }
        }
        if (hasMoved && cheapest.size() == OFFERS_PER_RUN) {
            call.afterRunningTime(Duration.ZERO, new ShelfInspection(shelf));
        }
    }

    private void recheck(OfferRecheck due, Invocation call) {
        if (canServe(due.offer, call)) {
            catalog.shelve(due.offer, Optional.empty(), call);
        } else {
            setAside(due.offer, Comparators.min(due.delay.multipliedBy(2), RECHECK_MAX), call);
        }
    }

    private void setAside(OfferKey offer, Duration delay, Invocation call) {
        MarketService.onAccountOf(
                offer.provider(),
                call,
                () -> catalog.shelve(
                        offer, Optional.of(call.afterRunningTime(delay, new OfferRecheck(offer, delay))), call));
    }

    private boolean isMisplaced(Listing listing) {
        return !listing.shelf().party().equals(catalog.partyOf(listing.provider()));
    }

    private boolean canServe(OfferKey key, Invocation call) {
        return maySell.test(key.provider(), call)
                && catalog.offer(key.type(), key.provider())
                        .filter(offer -> SellerSelector.isCovered(offer, NEW_BUYER, call))
                        .isPresent();
    }

    private static OfferKey keyOf(Listing listing) {
        return new OfferKey(listing.shelf().type(), listing.provider());
    }
}
