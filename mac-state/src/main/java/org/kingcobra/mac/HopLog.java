package org.kingcobra.mac;

import com.google.common.collect.Comparators;
import com.google.common.collect.Lists;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceCell;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.mac.Payment.Kind;

/**
 * Stores the recent hops, from which trails, statements and proofs of double spending are read.
 *
 * <p>A full quota must not refuse a payment, so a hop makes its own room. It displaces hops that are older than the
 * retention period. While its sender exceeds the soft storage quota, it also displaces that sender's oldest hops, and
 * never those of another sender. Displaced hops remain in the group's history.
 */
final class HopLog {
    /** The storage of a hop without its sources, as a number of sources. */
    private static final int HOP_WEIGHT = 8;
    /** This many hops take more storage than an account, an escrow or a goods receipt. */
    private static final int HOPS_PER_ENTRY = 3;
    /** Anybody's hops expire, so a command removes about this weight of them, however many payments it makes. */
    private static final int EXPIRED_WEIGHT_PER_COMMAND = 8 * HOP_WEIGHT;

    /** @param sender the {@link Invocation#quotaAccount} that is charged for the hop */
    private record Stored(long sender, Hop hop) {}

    private record BySender(long sender, long payment) {}

    private record CoinAt(long serial, long hop) {}

    /**
     * @param oldest no stored hop is older, so most payments need not read the oldest hop
     * @param sequence the batch of the newest hop's command
     * @param index the position of that command in its batch
     */
    private record Span(long lastNumber, Instant oldest, Instant newest, long sequence, int index) {}

    private final Duration retention;
    private final ServiceMap<Long, Stored> hops;
    private final ServiceMap<BySender, Done> bySender;
    /** The payment by which a holder has signed a coin away. A reaped coin no longer leads there. */
    private final ServiceMap<CoinAt, Long> signedAway;

    private final ServiceCell<Span> span;
    private final Consumer<Payment> onRemoval;

    HopLog(Definition service, Duration retention, Consumer<Payment> onRemoval) {
        this.retention = retention;
        this.onRemoval = onRemoval;
        hops = service.map("payments", Long.class, Stored.class);
        bySender = service.map("payments.senders", BySender.class, Done.class);
        signedAway = service.map("payments.coins", CoinAt.class, Long.class);
        span = service.cell("payments.span", Span.class, new Span(0, Instant.EPOCH, Instant.EPOCH, 0, 0));
    }

    /** A former party has paid for other keys' coins and accounts, so {@code govern free} may remove only its hops. */
    void restrictSweeps(Definition service) {
        service.sweepOnly(hops, (stored, timers) -> remove(stored.hop.payment().number()));
    }

    long nextNumber(Invocation call) {
        return Math.max(span.get().lastNumber, call.idFloor()) + 1;
    }

    /** The time of a new payment. A late timer sees its due time, but must not date a payment back. */
    Instant now(Invocation call) {
        return Comparators.max(span.get().newest, call.now().plus(call.lateness()));
    }

    /** Stores a hop, and removes older ones for it. Returns false if that has left its sender above the soft quota. */
    boolean append(Hop hop, Invocation call) {
        Payment payment = hop.payment();
        Span last = span.get();
        int index = call.ordered().index();
        boolean isSameCommand = last.sequence == hop.sequence() && last.index == index;
        Instant oldest =
                isSameCommand ? last.oldest : removeBefore(payment.time().minus(retention));
        boolean hasRoom = makeRoom(2 * weight(hop), call); // More than the hop adds, so that an excess shrinks.
        long sender = call.quotaAccount();
        hops.put(payment.number(), new Stored(sender, hop));
        bySender.put(new BySender(sender, payment.number()), Done.DONE);
        signedCoins(hop).forEach(coin -> signedAway.put(coin, payment.number()));
        span.set(new Span(payment.number(), oldest, payment.time(), hop.sequence(), index));
        return hasRoom;
    }

    /** Removes the sender's oldest hops up to a weight, and returns whether it is then within its soft quota. */
    private boolean makeRoom(int weight, Invocation call) {
        int left = weight;
        while (call.exceedsSoftQuota()) {
            List<Long> displaced = left > 0 ? displaceable(1, call) : List.of();
            if (displaced.isEmpty()) {
                return false;
            }
            left -= remove(displaced.get(0));
        }
        return true;
    }

    /** Stores a lasting entry. The quota refuses it only if the sender has no old hops that can make room. */
    void withRoom(Invocation call, Runnable store) {
        List<Long> displaced = call.exceedsSoftQuota() ? displaceable(HOPS_PER_ENTRY, call) : List.of();
        if (displaced.isEmpty()) {
            store.run();
        } else {
            displaced.forEach(this::remove);
            call.withoutQuota(() -> {
                store.run();
                return Done.DONE;
            });
        }
    }

    /** A number of the sender's oldest hops, or none if that would include its newest. */
    private List<Long> displaceable(int count, Invocation call) {
        List<Long> oldest = bySender.withPrefix(call.quotaAccount())
                .keys()
                .limit(count + 1L)
                .map(BySender::payment)
                .toList();
        return oldest.size() > count ? oldest.subList(0, count) : List.of();
    }

    /** Removes some expired hops, and returns a time that no remaining hop precedes. */
    private Instant removeBefore(Instant limit) {
        Instant oldest = span.get().oldest;
        int left = EXPIRED_WEIGHT_PER_COMMAND;
        while (left > 0 && oldest.isBefore(limit) && hops.size() > 0) {
            Payment first = hops.first().orElseThrow().getValue().hop.payment();
            oldest = first.time();
            left -= oldest.isBefore(limit) ? remove(first.number()) : 0;
        }
        return oldest;
    }

    /** Returns the weight of the removed hop. */
    private int remove(long number) {
        Stored stored = hops.remove(number).orElseThrow();
        bySender.remove(new BySender(stored.sender, number));
        signedCoins(stored.hop).forEach(signedAway::remove);
        onRemoval.accept(stored.hop.payment());
        return weight(stored.hop);
    }

    private static int weight(Hop hop) {
        return HOP_WEIGHT + hop.sources().size();
    }

    private static List<CoinAt> signedCoins(Hop hop) {
        return hop.payment().kind() == Kind.SENT
                ? Lists.transform(
                        hop.sources(),
                        source ->
                                new CoinAt(source.coin().serial(), source.coin().hop()))
                : List.of();
    }

    Optional<Hop> find(long number) {
        return hops.get(number).map(Stored::hop);
    }

    Hop require(long number) {
        return hops.require(number, LedgerStatus.PAYMENT_UNKNOWN).hop;
    }

    /** The payment that took a spend's coin at the same hop, if the coin's holder signed that payment. */
    Optional<Hop> signedPaymentOf(Spend spend) {
        return signedAway.get(new CoinAt(spend.coin().serial(), spend.hop())).map(this::require);
    }

    /** A page of hops, oldest first. */
    List<Hop> after(long number) {
        return hops.after(number)
                .values()
                .limit(LedgerQueries.PAGE_PAYMENTS)
                .map(Stored::hop)
                .toList();
    }

    /** The numbers of the stored payments, newest first. */
    Stream<Long> numbersBefore(long number) {
        return hops.before(number).reversed().keys();
    }

    /** The number of the last stored payment before a time, or 0. Times never decrease, so this is a binary search. */
    long lastNumberBefore(Instant time) {
        long low = 0;
        long high = time.isAfter(span.get().oldest) ? span.get().lastNumber : 0;
        while (low < high) {
            long middle = low + (high - low + 1) / 2;
            Optional<Payment> earlier = hops.from(middle)
                    .first()
                    .map(entry -> entry.getValue().hop.payment())
                    .filter(payment -> payment.time().isBefore(time));
            if (earlier.isPresent()) {
                low = earlier.get().number();
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /** Follows a coin backwards from the hop that gave it. */
    Trail trail(CoinId coin, long payment, Digest head, AccountAccess access) {
        List<Hop> page = new ArrayList<>();
        CoinId followed = coin;
        Optional<Hop> next = find(payment);
        while (next.isPresent() && page.size() < Trail.HOPS_MAX) {
            Hop hop = access.show(next.get());
            page.add(hop);
            Optional<Hop.Source> source = hop.sourceOf(followed);
            if (source.isEmpty()) {
                break;
            }
            followed = source.get().coin().id();
            next = find(source.get().payment());
        }
        return new Trail(coin, head, page, /* isTruncated= */ next.isEmpty());
    }
}
