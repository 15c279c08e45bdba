package org.kingcobra.bft.internal.execution.breaker;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.execution.breaker.Ruling.Signed;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.SignatureCheck;
import org.kingcobra.bft.status.Breaker;

/**
 * The rulings that hold, at most one for each round of a batch. The authority's ruling replaces that of the voters, because a faulty
 * voter may complete the votes later. Otherwise the first one stays. It is not thread-safe.
 */
public final class Rulings {
    private final List<Signed> all;

    /** @param verified rulings that were {@linkplain #isNews accepted} earlier */
    public Rulings(List<Signed> verified) {
        all = new ArrayList<>(verified);
    }

    /** Whether a ruling is complete and authentic, and either new or stronger than the known one. It checks signatures last. */
    public boolean isNews(Signed signed, Digest historyId, ConfigurationChain chain, SignatureCheck signatures) {
        Optional<Signed> known = rivalOf(signed.ruling());
        return signed.ruling().historyId().equals(historyId)
                && chain.numbered(signed.ruling().configuration())
                        .filter(signed::isComplete)
                        .filter(signers -> known.isEmpty()
                                || (signed.isByAuthority(signers)
                                        && !known.get().isByAuthority(signers)))
                        .isPresent()
                && signed.isAuthentic(signatures);
    }

    /** Adds a ruling that {@link #isNews}. */
    public void add(Signed signed) {
        rivalOf(signed.ruling()).ifPresent(all::remove);
        all.add(signed);
    }

    /** For a reader of stored rulings: verifies one, and adds it if it {@link #isNews}. */
    public void addIfNews(Signed signed, Digest historyId, ConfigurationChain chain) {
        if (isNews(signed, historyId, chain, Ed25519.fastest())) {
            add(signed);
        }
    }

    /** The ruling that holds for the same round of the same batch. */
    public Optional<Signed> rivalOf(Ruling ruling) {
        return all.stream().filter(each -> each.ruling().isRivalOf(ruling)).findFirst();
    }

    /** The rulings on a batch, from round 0 up to the first gap. Those of other configurations may be signed by retired keys. */
    public List<Ruling> on(long batch, long configuration) {
        List<Ruling> rounds = new ArrayList<>();
        for (int known = -1; known < rounds.size() && !all.isEmpty(); ) {
            known = rounds.size();
            all.stream()
                    .map(Signed::ruling)
                    .filter(each -> each.batch() == batch
                            && each.configuration() == configuration
                            && each.round() == rounds.size())
                    .findFirst()
                    .ifPresent(rounds::add);
        }
        return rounds;
    }

    /** The breakers that open with a batch. */
    public List<Breaker> breakersOf(long batch, long configuration) {
        return all.isEmpty()
                ? List.of()
                : on(batch, configuration).stream()
                        .flatMap(each -> each.breaker().stream())
                        .toList();
    }

    /** The rulings on the batches after this one, in the order in which they were added. */
    public List<Signed> after(long batch) {
        return all.stream().filter(each -> each.ruling().batch() > batch).toList();
    }

    /** Drops the rulings on the batches up to this one, except for the newest few. */
    public void forgetUpTo(long batch, int kept) {
        List<Signed> old =
                all.stream().filter(each -> each.ruling().batch() <= batch).toList();
        all.removeAll(old.subList(0, Math.max(0, old.size() - kept)));
    }
}
