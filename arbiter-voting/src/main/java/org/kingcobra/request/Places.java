package org.kingcobra.request;

import java.util.Optional;
import java.util.function.Function;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.bft.state.Leases;
import org.kingcobra.bft.state.StateSpace;

/**
 * The places for one kind of thing that clients ask the market to keep, as {@link Leases} give them out. What goes without its owner's
 * doing is published as {@link Pushes#REMOVALS}.
 */
final class Places<K extends Comparable<K>> {
    private final Leases<K> leases;
    private final Function<K, Removal> contents;

    /** @param contents removes what is kept under a key, and says what that was */
    Places(StateSpace state, String collection, Codec<K> keys, Leases.Terms terms, Function<K, Removal> contents) {
        this.leases = new Leases<>(state, collection, keys, terms);
        this.contents = contents;
    }

    /** Takes a place for the caller; a refusal if there is none. */
    Optional<Reply> take(Call call, K key) {
        Leases.Outcome<K> outcome = leases.open(key, call.client(), call.nowMicros(), call.context()::stake);
        outcome.displaced().ifPresent(displaced -> publish(call, contents.apply(displaced)));
        return switch (outcome.admission()) {
            case ADMITTED -> Optional.empty();
            case QUOTA_EXHAUSTED -> Optional.of(Reply.refused(MarketStatus.QUOTA_EXHAUSTED));
            case FULL -> Optional.of(Reply.refused(MarketStatus.MARKET_FULL));
        };
    }

    boolean isTaken(K key) {
        return leases.owner(key).isPresent();
    }

    boolean isOwnedBy(K key, ClientId client) {
        return leases.owner(key).filter(client::equals).isPresent();
    }

    /** What is used does not lapse. */
    void use(Call call, K key) {
        leases.use(key, call.nowMicros());
    }

    /** Removes what is kept under a key, by its owner's wish. */
    void remove(K key) {
        var unused = contents.apply(key); // the owner knows
        leases.close(key);
    }

    /** Removes some of what nobody has used for long. */
    void lapse(Call call) {
        for (K key : leases.lapsed(call.nowMicros(), MarketLimits.LAPSED_PER_ADVANCE)) {
            publish(call, contents.apply(key));
            leases.close(key);
        }
    }

    private static void publish(Call call, Removal removal) {
        call.context().publish(Pushes.REMOVALS, removal.toWire().toByteString());
    }
}
