package org.kingcobra.mac;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;

/**
 * A page of a coin's chain of custody, newest hop first. Where the coin was issued as change, the trail continues with
 * the largest coin that was handed in for it. To follow another source, ask for that source's trail.
 *
 * <p>A reader's trail ends with the first payment from an account that it may not see. That hop is {@linkplain Hop#concealed concealed}.
 *
 * <p>Each hop contains the hash of the hop before it, so no hop can be edited or removed unnoticed. To convince a third
 * party, ask for the first page with {@code Client.receipt}. The receipt proves the {@link #head}, and
 * {@link #reasonAgainst} verifies the rest offline.
 *
 * @param coin the coin that the first hop gave
 * @param head the {@link Hop#digest} of the first hop
 * @param hops at most {@value #HOPS_MAX} hops, without their references
 * @param isTruncated whether the next older hop has left the ledger's state, and remains only in the group's history
 */
public record Trail(CoinId coin, Digest head, List<Hop> hops, boolean isTruncated) {
    /** The most hops in one page. */
    public static final int HOPS_MAX = 32;

    /** The key that held the money after each hop, newest first. Trust it only if the trail is valid. */
    public List<ClientId> holders() {
        List<ClientId> holders = new ArrayList<>();
        for (int i = 0; i < hops.size(); i++) {
            hops.get(i).receiverOf(coinAt(i)).ifPresent(holders::add);
        }
        return holders;
    }

    /** Whether this page reaches back to the mint. */
    public boolean isComplete() {
        return !hops.isEmpty() && hops.getLast().payment().kind() == Payment.Kind.MINTED;
    }

    /** The coin, payment and head with which the next page begins; empty at the mint, at a concealed hop, or if this page has no hops. */
    public Optional<Hop.Source> next() {
        return hops.isEmpty() ? Optional.empty() : hops.getLast().sourceOf(coinAt(hops.size() - 1));
    }

    /**
     * Verifies the chain of hashes, offline.
     *
     * @param trustedHead the head from a receipt, or the digest in {@link #next} of the page before
     * @return why the trail is invalid, or an empty string if it is valid
     */
    public String reasonAgainst(Digest trustedHead) {
        if (!head.equals(trustedHead) || hops.size() > HOPS_MAX) {
            return "expected at most " + HOPS_MAX + " hops from the head " + trustedHead.abbreviated();
        }
        Optional<Digest> expected = Optional.of(head);
        for (int i = 0; i < hops.size(); i++) {
            Hop hop = hops.get(i);
            if (!expected.equals(Optional.of(hop.digest()))
                    || hop.receiverOf(coinAt(i)).isEmpty()) {
                return "expected the hop that gave " + coinAt(i) + " at position " + i;
            }
            expected = hop.sourceOf(coinAt(i)).map(Hop.Source::digest);
        }
        return expected.isEmpty() || isTruncated || hops.size() == HOPS_MAX ? "" : "expected a further hop";
    }

    /** The coin that the hop at a position gave. */
    private CoinId coinAt(int position) {
        CoinId followed = coin;
        for (Hop hop : hops.subList(0, position)) {
            followed = hop.sourceOf(followed).map(source -> source.coin().id()).orElse(followed);
        }
        return followed;
    }
}
