package org.kingcobra.mac;

import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.mac.LedgerCommands.Redeem;
import org.kingcobra.mac.LedgerCommands.Redeemed;
import org.kingcobra.mac.LedgerQueries.TrailOf;
import org.kingcobra.mac.ledger.Hop;

/**
 * The client-side logic for redeeming a {@link PaymentSlip}.
 *
 * <p>A dishonest payer can hide a double spend by moving the coin so often that one command cannot search its history.
 * The receiver then searches the coin's {@link Trail} itself, page by page, and sends the ledger the number of the
 * conflicting transfer.
 */
final class SlipRedemption {
    private final Client client;
    private final PaymentSlip slip;

    SlipRedemption(Client client, PaymentSlip slip) {
        this.client = client;
        this.slip = slip;
    }

    CompletableFuture<Answer<Redeemed>> run() {
        return client.submit(new Redeem(slip))
                .thenCompose(reply -> nextCoin(reply, slip.spends().iterator()));
    }

    private CompletableFuture<Answer<Redeemed>> nextCoin(Answer<Redeemed> last, Iterator<Spend> rest) {
        return last.is(CoreStatus.TOO_MUCH_WORK) && rest.hasNext()
                ? follow(rest.next(), 0, last).thenCompose(reply -> nextCoin(reply, rest))
                : CompletableFuture.completedFuture(last);
    }

    /** Answers with the refusal unless the coin went to somebody else. */
    private CompletableFuture<Answer<Redeemed>> follow(Spend spend, long fromHop, Answer<Redeemed> refusal) {
        return client.submit(new TrailOf(spend.coin(), fromHop)).thenCompose(answer -> {
            Optional<Trail.Step> oldestSince = answer.value().stream()
                    .flatMap(trail -> trail.steps().stream())
                    .filter(step -> step.facts().position() > spend.hop())
                    .reduce((newer, older) -> older);
            if (oldestSince.isEmpty()) {
                return CompletableFuture.completedFuture(refusal);
            }
            Hop hop = oldestSince.get().facts();
            if (hop.position() > spend.hop() + 1) {
                return follow(spend, hop.previous(), refusal);
            }
            return oldestSince.get().holder().equals(slip.receiver())
                    ? CompletableFuture.completedFuture(refusal)
                    : client.submit(new Redeem(slip.encode(), hop.number()));
        });
    }
}
