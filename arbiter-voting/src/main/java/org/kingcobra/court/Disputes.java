package org.kingcobra.court;

import com.google.common.base.CharMatcher;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.Optional;
import org.apiguardian.api.API;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceIndex;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.mac.Asset;
import org.kingcobra.mac.EscrowId;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerQueries;
import org.kingcobra.mac.LedgerService;
import org.kingcobra.mac.LedgerStatus;
import org.kingcobra.mac.Money;

/**
 * The disputes of one kind that your service brings before the {@link Court}. Use it for a question that code cannot
 * answer, such as whether goods were spoiled.
 *
 * <pre>{@code
 * record Shipment(ClientId shipper, ClientId carrier, EscrowId price) {}
 * record Complain(long id, String report) implements Command<Long> {}
 * enum Refusal { UNKNOWN_SHIPMENT, NOT_THE_SHIPPER }
 *
 * ServiceMap<Long, Shipment> shipments = service.map("shipments", Long.class, Shipment.class);
 * Disputes<Long> claims = Disputes.declare(service, "spoiled goods", Long.class, (id, verdict, call) -> {
 *     EscrowId price = shipments.remove(id).orElseThrow().price();
 *     try {
 *         call.call(verdict.isForClaimant() ? new Money.Refund(price) : new Money.Release(price));
 *     } catch (RefusedException e) {
 *         if (!e.is(LedgerStatus.ESCROW_UNKNOWN)) { // The authority may have refunded the escrow.
 *             throw e;
 *         }
 *     }
 * });
 * service.command(Complain.class, (claim, call) -> {
 *     Shipment shipment = shipments.require(claim.id(), Refusal.UNKNOWN_SHIPMENT);
 *     call.require(call.client().equals(shipment.shipper()), Refusal.NOT_THE_SHIPPER);
 *     return claims.about(shipment.price())
 *             .open(call, claim.id(), shipment.carrier(), "Were the goods spoiled?", claim.report());
 * });
 * }</pre>
 *
 * <p>The accused concedes or contests, a panel of arbiters votes, and the loser may appeal. Missing votes never decide, so
 * a case stays open until a majority, its litigants or the authority end it. They can split the amount only if you declare
 * a {@link SplitHandler}. A verdict changes neither litigant's score or standing.
 *
 * <p>The court does not know your records. Check that the client may dispute one before you call {@link #open}. See
 * docs/how-to/use-the-market.md#open-disputes-from-your-own-service.
 *
 * <p>This class is not thread-safe. Use it only in the service's handlers.
 *
 * @param <K> the type of the keys by which the service finds its disputed records
 */
@API(status = API.Status.STABLE)
public final class Disputes<K> {
    private static final CharMatcher NOT_IN_MAP_NAMES = CharMatcher.inRange('a', 'z')
            .or(CharMatcher.inRange('A', 'Z'))
            .or(CharMatcher.inRange('0', '9'))
            .negate();

    /**
     * Receives the final verdicts of a service's disputes.
     *
     * @param <K> the type of the service's keys
     */
    @FunctionalInterface
    public interface Handler<K> {
        /**
         * Runs once for each dispute that one litigant wins, when the agreed time next advances after the verdict. If it
         * refuses or throws, its changes are rolled back, the failure is logged, and it runs again later.
         *
         * @param key the key that was passed to {@link Disputes#open}
         * @param verdict the verdict, whose number is that of the case
         * @param call its client is the claimant
         */
        void onVerdict(K key, Verdict verdict, Invocation call);
    }

    /**
     * Receives the disputes that end in a split, in place of the {@link Handler}.
     *
     * @param <K> the type of the service's keys
     */
    @FunctionalInterface
    public interface SplitHandler<K> {
        /**
         * Runs once for each such dispute, and is retried like {@link Handler#onVerdict}.
         *
         * @param key the key that was passed to {@link Disputes#open}
         * @param split the litigants' shares, which {@link Split#pay} pays
         * @param call its client is the claimant
         */
        void onSplit(K key, Split split, Invocation call);
    }

    /**
     * A division of the disputed amount, which both litigants have agreed on or the authority has ordered.
     *
     * @param claimant the key that has opened the case
     * @param accused the key that gets the rest
     * @param claimantPercent the claimant's share, from 1 to 99
     */
    public record Split(ClientId claimant, ClientId accused, int claimantPercent) {
        /**
         * Pays the claimant its share of an escrow, rounded down, pays the accused the rest, and closes the escrow.
         * If the escrow is already closed, as after a refund by the authority, this pays nothing.
         *
         * @param call the handler's invocation
         * @param escrow an escrow of your service
         * @throws RefusedException with {@link LedgerStatus#ESCROW_UNKNOWN} if the escrow has never existed
         */
        public void pay(Invocation call, EscrowId escrow) {
            call.advanced()
                    .service(LedgerService.class)
                    .escrow(escrow, Asset.ANY)
                    .ifPresent(held -> releaseShares(call, held));
            call.call(new Money.Refund(escrow));
        }

        private void releaseShares(Invocation call, LedgerQueries.EscrowState held) {
            long share = Ending.share(held.value(), claimantPercent);
            // The payer's own part stays for the refund.
            if (!claimant.equals(held.payer())) {
                call.call(new Money.ReleasePart(held.id(), claimant, share));
            }
            if (!accused.equals(held.payer())) {
                call.call(new Money.ReleasePart(held.id(), accused, held.value() - share));
            }
        }
    }

    /** The event that carries a verdict to its service. It is not public, so no service can forge or block it. */
    record Decided(Verdict verdict) {}

    private final String offense;
    private final Duration responseTime;
    private final boolean allowsSplit;
    private final ServiceMap<Long, K> keysByCase;
    private final ServiceIndex<K, Long, K> casesByKey;
    private final Offense.About about;

    private Disputes(Definition service, String offense, Class<K> keys, Duration responseTime, boolean allowsSplit) {
        CourtLimits.checkName("the name of an offense", offense);
        CourtRules.checkResponseTime(responseTime);
        String name = "disputes-" + NOT_IN_MAP_NAMES.replaceFrom(offense, '-');
        this.offense = offense;
        this.responseTime = service.setting("response time of " + name, responseTime);
        this.allowsSplit = service.setting("splits of " + name, allowsSplit);
        keysByCase = service.map(name, Long.class, keys);
        casesByKey = keysByCase.index(name + "-by-key", keys, key -> key);
        about = Offense.About.NO_MONEY;
        service.requires(Offense.Ask.class);
    }

    private Disputes(Disputes<K> declared, Offense.About about) {
        offense = declared.offense;
        responseTime = declared.responseTime;
        allowsSplit = declared.allowsSplit;
        keysByCase = declared.keysByCase;
        casesByKey = declared.casesByKey;
        this.about = about;
    }

    /**
     * Declares a kind of dispute, in the constructor of a service. Each step has the court's response time.
     *
     * @param <K> the type of the service's keys
     * @param service the service, whose group must have a court
     * @param offense tells arbiters what kind of claim they judge, in at most 64 characters. It also names stored data,
     *     so keep it in later releases
     * @param keys any class that can be the key of a {@link ServiceMap}
     * @param handler receives the verdicts of these disputes, and no others
     * @return the disputes, for use in the service's handlers
     * @throws IllegalArgumentException if the offense is blank, too long, or already declared in this service
     */
    public static <K> Disputes<K> declare(Definition service, String offense, Class<K> keys, Handler<K> handler) {
        return declare(service, offense, keys, CourtRules.RESPONSE_TIME_MIN, handler);
    }

    /**
     * Declares a kind of dispute whose steps need more time than the court's, for example because people decide.
     *
     * @param <K> the type of the service's keys
     * @param service the service, whose group must have a court
     * @param offense tells arbiters what kind of claim they judge, in at most 64 characters
     * @param keys any class that can be the key of a {@link ServiceMap}
     * @param responseTime the least time for each step, up to 30 days. If {@link CourtRules#responseTime} is longer, that
     *     applies, so a service cannot rush the accused or the arbiters
     * @param handler receives the verdicts of these disputes, and no others
     * @return the disputes, for use in the service's handlers
     * @throws IllegalArgumentException if the time is out of range, or the offense is blank, too long or already declared
     */
    public static <K> Disputes<K> declare(
            Definition service, String offense, Class<K> keys, Duration responseTime, Handler<K> handler) {
        return new Disputes<>(service, offense, keys, responseTime, /* allowsSplit= */ false).listen(service, handler);
    }

    /**
     * Declares a kind of dispute that can also end in a split.
     *
     * @param <K> the type of the service's keys
     * @param service the service, whose group must have a court
     * @param offense tells arbiters what kind of claim they judge, in at most 64 characters
     * @param keys any class that can be the key of a {@link ServiceMap}
     * @param handler receives the disputes that one litigant wins
     * @param splits receives the others
     * @return the disputes, for use in the service's handlers
     */
    public static <K> Disputes<K> declare(
            Definition service, String offense, Class<K> keys, Handler<K> handler, SplitHandler<K> splits) {
        return declare(service, offense, keys, CourtRules.RESPONSE_TIME_MIN, handler, splits);
    }

    /**
     * Declares a kind of dispute that can also end in a split, and whose steps need more time than the court's.
     *
     * @param <K> the type of the service's keys
     * @param service the service, whose group must have a court
     * @param offense tells arbiters what kind of claim they judge, in at most 64 characters
     * @param keys any class that can be the key of a {@link ServiceMap}
     * @param responseTime the least time for each step, up to 30 days
     * @param handler receives the disputes that one litigant wins
     * @param splits receives the others
     * @return the disputes, for use in the service's handlers
     */
    @SuppressWarnings("ParameterNumber") // It combines the two shorter forms.
    public static <K> Disputes<K> declare(
            Definition service,
            String offense,
            Class<K> keys,
            Duration responseTime,
            Handler<K> handler,
            SplitHandler<K> splits) {
        Disputes<K> disputes = new Disputes<>(service, offense, keys, responseTime, /* allowsSplit= */ true);
        return disputes.listen(service, (key, verdict, call) -> {
            if (verdict.ground() instanceof Verdict.Decision decision && decision.outcome() == Verdict.Outcome.SPLIT) {
                Matter matter = decision.matter();
                splits.onSplit(key, new Split(matter.claimant(), matter.accused(), decision.claimantPercent()), call);
            } else {
                handler.onVerdict(key, verdict, call);
            }
        });
    }

    private Disputes<K> listen(Definition service, Handler<K> handler) {
        service.on(
                Decided.class,
                (decided, call) -> keysByCase
                        .remove(decided.verdict.number())
                        .ifPresent(key -> handler.onVerdict(key, decided.verdict, call)));
        return this;
    }

    /**
     * Names the escrow that a dispute is about, so that its panel sees the {@link MoneyTrail}. One side must be its payer,
     * and the other its payee. The case shows any other escrow, or a closed one, only as missing.
     *
     * @param escrow the disputed escrow
     * @return a view of these disputes, on which to call {@link #open}
     */
    public Disputes<K> about(EscrowId escrow) {
        return new Disputes<>(this, new Offense.About(Optional.of(escrow), Optional.empty()));
    }

    /**
     * Names the payment that a dispute is about, as {@link #about} names an escrow. The case shows a payment only as missing
     * if it has left the ledger, or if it did not go from one side to the other.
     *
     * @param number the {@link org.kingcobra.mac.Payment#number} of the disputed payment
     * @return a view of these disputes, on which to call {@link #open}
     */
    public Disputes<K> aboutPayment(long number) {
        return new Disputes<>(this, new Offense.About(Optional.empty(), Optional.of(number)));
    }

    /**
     * Opens a dispute. The claimant is {@link Invocation#client}, who pays the fee for five seats. Neither litigant needs to
     * be a member of the court.
     *
     * @param call the command of the claimant, or a timer that such a command has set
     * @param key identifies the disputed record, and is passed to the handler
     * @param accused the key that may concede or contest
     * @param question 1 to 512 characters. An arbiter upholds the claim if the answer is yes
     * @param evidence at most 16 KiB, which the two sides, their parties and the panel can read
     * @return the number of the case, which the litigants need for their steps
     * @throws RefusedException with {@link CourtStatus#ALREADY_DISPUTED},
     *     {@link CourtStatus#ACCUSES_ITSELF}, {@link CourtStatus#CLAIM_MALFORMED}, or with the ledger's refusal of the fee.
     *     The claimant needs room in its storage quota, except for its only open dispute with at most 1 KiB of evidence,
     *     eight times in 30 days.
     *     Before the first clock reading, as in a new {@code ServiceHarness}, the
     *     refusal is {@link CourtStatus#AGREED_TIME_UNKNOWN}
     */
    public long open(Invocation call, K key, ClientId accused, String question, ByteString evidence) {
        caseOf(key).ifPresent(number -> {
            throw new RefusedException(CourtStatus.ALREADY_DISPUTED, CourtReason.CASE_OPEN.with(number));
        });
        Ledger.requireKnown(accused, call); // A verdict may pay it.
        long number =
                call.call(new Offense.Ask(offense, accused, question, evidence, responseTime, allowsSplit, about));
        return call.withoutQuota(
                () -> { // The court has decided whether the claimant has room.
                    keysByCase.put(number, key);
                    return number;
                });
    }

    /**
     * Opens a dispute like {@link #open(Invocation, Object, ClientId, String, ByteString)}, with a text as evidence.
     *
     * @param call the command of the claimant, or a timer that such a command has set
     * @param key identifies the disputed record, and is passed to the handler
     * @param accused the key that may concede or contest
     * @param question 1 to 512 characters. An arbiter upholds the claim if the answer is yes
     * @param evidence at most 16 KiB in UTF-8. Arbiters read it with {@link Matter#evidenceText}
     * @return the number of the case
     */
    public long open(Invocation call, K key, ClientId accused, String question, String evidence) {
        return open(call, key, accused, question, ByteString.copyFromUtf8(evidence));
    }

    /**
     * Looks up the dispute about a record.
     *
     * @param key the key that was passed to {@link #open}
     * @return the number of the case, until the handler gets its verdict
     */
    public Optional<Long> caseOf(K key) {
        return casesByKey.withKey(key).keys().findFirst();
    }
}
