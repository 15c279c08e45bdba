package org.kingcobra.cli.client;

import com.google.common.collect.ImmutableMap;
import com.google.protobuf.ByteString;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToIntFunction;
import java.util.regex.Pattern;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.idempotency.IdempotencyService.Recall;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.schema.ApiSchema;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.service.Declaration;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.verify.Proven;
import org.kingcobra.cli.JsonOutput;
import org.kingcobra.court.CourtCommands.LookUpVerdict;
import org.kingcobra.court.Verdict;
import org.kingcobra.fusion.service.FusionRequests.ShowReading;
import org.kingcobra.fusion.service.SignedReading;
import org.kingcobra.http.internal.JsonDecoder;
import org.kingcobra.mac.Asset;
import org.kingcobra.mac.DoubleSpend;
import org.kingcobra.mac.Hop;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerCommands.Minted;
import org.kingcobra.mac.LedgerCommands.Redeem;
import org.kingcobra.mac.LedgerCommands.Redeemed;
import org.kingcobra.mac.LedgerCommands.Transfer;
import org.kingcobra.mac.LedgerQueries.PaymentOf;
import org.kingcobra.mac.LedgerQueries.TrailOf;
import org.kingcobra.mac.Money;
import org.kingcobra.mac.Payment;
import org.kingcobra.mac.Trail;

/** Shows the request and the answer of a receipt to people. Any client may have written the request, so nothing here trusts it. */
final class CallText {
    /** Longer values are shown by their size and digest. */
    private static final int DECODED_BYTES_MAX = 256 << 10;

    private static final int PAYMENTS_SHOWN = Ledger.COINS_MAX;

    /** One or two short words, which cannot pass for a further statement of the group. */
    private static final Pattern PLAIN_REFERENCE = Pattern.compile("[\\w#/-]{1,16}( [\\w#/-]{1,16})?");

    private final ApiSchema schema;
    private final AddressBook names;
    private final ClientId sender;
    private final RequestedOperation request;
    private final Reply reply;
    private final Digest group;
    private final Optional<NamedRequest> named;
    private final Optional<Declaration> declared;

    CallText(List<Mount> mounts, AddressBook names, Digest group, Proven.Answered call) {
        this.schema = Services.schema(mounts, RecordCodec.NEWEST);
        this.group = group;
        this.names = names;
        this.sender = call.operation().client();
        this.request = new RequestedOperation(call.service(), call.payload());
        this.reply = call.reply();
        this.named = request.service() == NamedRequest.TAG ? NamedRequest.decode(request.payload()) : Optional.empty();
        this.declared = named.flatMap(typed -> mounts.stream()
                .flatMap(mount -> Services.declarations(mount).stream())
                .filter(each -> each.kind() == Declaration.Kind.COMMAND || each.kind() == Declaration.Kind.QUERY)
                .filter(each -> each.name().equals(typed.name()))
                .max(Comparator.comparingInt(Declaration::since)));
    }

    /** The name of a typed request. Pass it through {@link SafeText} before you print it. */
    Optional<String> name() {
        return named.map(NamedRequest::name);
    }

    /** The request as its constructor leaves it, in JSON. A refused one that the constructor rejects keeps its signed values. */
    Optional<String> requestRecord() {
        return signedRecord()
                .flatMap(signed -> declared.flatMap(
                                each -> tidied(each.type(), named.orElseThrow().body()))
                        .flatMap(body -> decoded(body, ApiSchema.Entry::type))
                        .or(() -> reply.isDone() || reply.effective() ? Optional.empty() : Optional.of(signed)));
    }

    /** The values in the signed bytes, in JSON, if the constructor changes them. */
    Optional<String> untidyRecord() {
        return requestRecord().flatMap(tidy -> signedRecord().filter(signed -> !signed.equals(tidy)));
    }

    private static <T> Optional<ByteString> tidied(RecordCodec<T> codec, ByteString body) {
        try {
            return Optional.of(codec.encode(codec.decodeRequest(body, RecordCodec.NEWEST)));
        } catch (MalformedStateException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Bytes that the service could not read have no form as a record. */
    private Optional<String> signedRecord() {
        return reply.is(CoreStatus.MALFORMED_COMMAND)
                ? Optional.empty()
                : named.flatMap(typed -> decoded(typed.body(), ApiSchema.Entry::type));
    }

    /** The answer as a record, in JSON. A refusal has none. */
    Optional<String> answerRecord() {
        return reply.isDone() ? decoded(reply.result(), entry -> entry.answer().orElseThrow()) : Optional.empty();
    }

    String requestJson() {
        return requestRecord()
                .orElseGet(() -> bytesJson(named.map(NamedRequest::body).orElse(request.payload())));
    }

    String answerJson() {
        return answerRecord().orElseGet(() -> bytesJson(reply.result()));
    }

    /** "request" or "answer", if this program's type for it does not fit the sender's hashes. Then nothing is decoded. */
    Optional<String> typeMismatch() {
        return declared.flatMap(own -> {
            NamedRequest sent = named.orElseThrow();
            if (!own.type().fits(sent.requestHashes(), RecordCodec.NEWEST)) {
                return Optional.of("request");
            }
            return own.result()
                    .filter(answer -> !answer.fits(sent.answerHashes(), RecordCodec.NEWEST))
                    .map(_ -> "answer");
        });
    }

    /** Whether values are shown by this program's types, although the sender has named none to compare them with. */
    boolean hasUncheckedTypes() {
        return requestRecord().isPresent()
                && named.filter(sent -> sent.requestHashes().isEmpty()
                                || sent.answerHashes().isEmpty())
                        .isPresent();
    }

    private Optional<String> decoded(ByteString bytes, ToIntFunction<ApiSchema.Entry> type) {
        return decoded(bytes, type, new JsonDecoder(schema));
    }

    private Optional<String> decoded(ByteString bytes, ToIntFunction<ApiSchema.Entry> type, JsonDecoder decoder) {
        try {
            return schema.entries().stream()
                    .filter(entry -> entry.kind() != ApiSchema.Kind.EVENT && name().equals(Optional.of(entry.name())))
                    .filter(entry ->
                            bytes.size() <= DECODED_BYTES_MAX && typeMismatch().isEmpty())
                    .findFirst()
                    .map(entry -> decoder.decode(type.applyAsInt(entry), bytes));
        } catch (IllegalArgumentException e) {
            return Optional.empty(); // The caller shows the bytes.
        }
    }

    private static String bytesJson(ByteString bytes) {
        if (bytes.size() > DECODED_BYTES_MAX) {
            return JsonOutput.of(ImmutableMap.of("bytes", bytes.size(), "sha256", Digest.of(bytes)));
        }
        return SafeText.forDisplay(bytes)
                .map(text -> JsonOutput.of(Map.of("text", text)))
                .orElseGet(() -> JsonDecoder.undecoded(bytes));
    }

    /** Sentences that explain the answers of standard services whose records are hard to read. */
    List<String> meaning() {
        List<String> lines = new ArrayList<>();
        if (reply.isDone() && typeMismatch().isEmpty()) {
            typed(Mint.class)
                    .flatMap(mint ->
                            minted(amount(mint.denomination() * mint.count(), mint.assetName()), mint.receiver()))
                    .ifPresent(lines::add);
            typed(MintAmount.class)
                    .flatMap(mint -> minted(amount(mint.amount(), mint.assetName()), mint.receiver()))
                    .ifPresent(lines::add);
            answerTo(Money.Pay.class, Payment.class).map(this::paid).ifPresent(lines::add);
            answerTo(PaymentOf.class, Payment.class).map(this::paid).ifPresent(lines::add);
            typed(Recall.class)
                    .ifPresent(recall -> lines.add(
                            "The answer is the sender's own earlier command, and says nothing about its outcome."));
            typed(Transfer.class).ifPresent(transfer -> {
                lines.addAll(paymentsInAnswer(""));
                transfer.spends()
                        .forEach(spend -> lines.add(
                                "Coin " + spend.coin().serial() + " went to " + names.name(spend.receiver()) + "."));
            });
            answerTo(TrailOf.class, Trail.class).map(this::trail).ifPresent(lines::addAll);
            answerTo(Redeem.class, Redeemed.class)
                    .map(outcome -> outcome instanceof Redeemed.DoubleSpent spent
                            ? doubleSpend(spent.evidence())
                            : paid(((Redeemed.Paid) outcome).payment()))
                    .ifPresent(lines::add);
            typed(ShowReading.class).map(show -> equivocation(show.told())).ifPresent(lines::add);
            answerTo(LookUpVerdict.class, Verdict.class).map(this::verdict).ifPresent(lines::add);
        }
        return lines;
    }

    /** The payments that a service has put into its answer. They rest on that service's word. */
    List<String> reportedPayments() {
        return paymentsInAnswer("The service reports that ");
    }

    private List<String> paymentsInAnswer(String prefix) {
        RecordCodec<Payment> codec = RecordCodec.of(Payment.class);
        List<String> lines = new ArrayList<>();
        JsonDecoder finder = new JsonDecoder(schema, (type, bytes) -> {
            if (type.name().equals(codec.name()) && lines.size() < PAYMENTS_SHOWN) {
                codec.tryDecode(bytes).ifPresent(payment -> lines.add(prefix + paid(payment)));
            }
        });
        return reply.isDone()
                        && decoded(reply.result(), entry -> entry.answer().orElseThrow(), finder)
                                .isPresent()
                ? lines
                : List.of();
    }

    private <T> Optional<T> typed(Class<T> type) {
        return named.flatMap(_ -> NamedRequest.decode(request.payload(), type));
    }

    private <T> Optional<T> answerTo(Class<?> requested, Class<T> type) {
        return typed(requested).flatMap(_ -> RecordCodec.of(type).tryDecode(reply.result()));
    }

    private String paid(Payment payment) {
        String purpose = payment.reference()
                .filter(text -> !text.isEmpty())
                .map(text -> PLAIN_REFERENCE.matcher(text).matches()
                        ? " for " + text
                        : ". The payer's own words, which the group has not checked: " + SafeText.json(text))
                .orElse("");
        String amount = amount(payment.amount(), payment.asset());
        String action = switch (payment.kind()) {
            case MINTED -> " minted " + amount + " for " + names.name(payment.to());
            case SENT, PAID -> " paid " + names.name(payment.to()) + " " + amount + purpose;
            case CHANGED -> " got a coin of " + amount + " in exchange for its own coins";
            case RETIRED -> " retired " + amount;
        };
        return names.name(payment.from()) + action + ".";
    }

    /** A receipt lacks the asset's decimals, so 950 cents must not read as 950 EUR. */
    private static String amount(long value, String asset) {
        return asset.equals(Asset.FIRST) ? Long.toString(value) : value + " units of " + SafeText.line(asset);
    }

    private Optional<String> minted(String amount, ClientId receiver) {
        return RecordCodec.of(Minted.class)
                .tryDecode(reply.result())
                .map(minted -> names.name(sender) + " minted " + amount + " for " + names.name(receiver)
                        + (minted.count() == 1
                                ? ", as coin " + minted.first().serial() + "."
                                : ", in " + minted.count() + " coins from coin "
                                        + minted.first().serial() + " on."));
    }

    /** The receipt proves the trail's head, and the hashes prove the rest. */
    private List<String> trail(Trail trail) {
        String flaw = trail.reasonAgainst(trail.head());
        if (!flaw.isEmpty()) {
            return List.of("WARNING: the answer is not a valid trail: " + flaw + ".");
        }
        List<String> lines = new ArrayList<>();
        List<ClientId> holders = trail.holders();
        lines.add("The trail of coin " + trail.coin().serial() + ", newest payment first:");
        for (int i = 0; i < holders.size(); i++) {
            Hop hop = trail.hops().get(i);
            lines.add("Held by " + names.name(holders.get(i)) + " after payment "
                    + hop.payment().number() + " in batch " + hop.sequence() + ": " + paid(hop.payment()));
        }
        lines.add(
                trail.isTruncated()
                        ? "The trail is truncated: its older payments have left the ledger's state."
                        : trail.next()
                                .map(next -> "The trail continues with coin "
                                        + next.coin().serial() + " at payment " + next.payment()
                                        + ", which this file does not hold.")
                                .orElse(
                                        trail.isComplete()
                                                ? "The trail reaches back to the mint."
                                                : "The trail ends before the mint: its older payments are private."));
        return List.copyOf(lines);
    }

    private String doubleSpend(DoubleSpend evidence) {
        String flaw = evidence.reasonAgainst(group, evidence.accused());
        Payment spent = evidence.spent().payment();
        return flaw.isEmpty()
                ? "Double spend: " + names.name(evidence.accused()) + " signed a payment slip for coin "
                        + evidence.coin().serial() + " to "
                        + names.name(evidence.slip().receiver()) + ", and spent that coin in payment " + spent.number()
                        + ": " + paid(spent)
                : "WARNING: the slip was not paid, but the answer proves no double spend: " + flaw + ".";
    }

    private String verdict(Verdict verdict) {
        return "Verdict " + verdict.number() + " of " + verdict.at().truncatedTo(ChronoUnit.SECONDS) + " is about "
                + names.name(verdict.accused())
                + verdict.victim()
                        .map(key -> (verdict.outcome().isPresent() ? ", on a claim of " : ", whose victim is ")
                                + names.name(key))
                        .orElse("")
                + ". " + SafeText.line(verdict.explanation());
    }

    private String equivocation(SignedReading told) {
        return "Equivocation: the sensor's key " + names.name(told.signer().asId()) + " signed ["
                + told.reading().lo() + ", "
                + told.reading().hi() + "] to " + names.name(told.receiver()) + " for round "
                + told.reading().round()
                + " of channel " + SafeText.of(told.channel()) + ", and sent the group another interval.";
    }
}
