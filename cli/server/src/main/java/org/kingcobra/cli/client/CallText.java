package org.kingcobra.cli.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.function.ToIntFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.NamedRequest;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.bft.idempotency.IdempotencyService.Recall;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.internal.util.BoundedProtoParser;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.schema.ApiSchema;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.service.Declaration;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.state.MalformedStateException;
import org.kingcobra.bft.verify.Proven;
import org.kingcobra.court.CourtCommands.LookUpVerdict;
import org.kingcobra.court.Verdict;
import org.kingcobra.fusion.service.FusionRequests.ShowReading;
import org.kingcobra.fusion.service.SignedReading;
import org.kingcobra.http.internal.JsonDecoder;
import org.kingcobra.mac.DoubleSpend;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerCommands.Minted;
import org.kingcobra.mac.LedgerCommands.Redeem;
import org.kingcobra.mac.LedgerCommands.Redeemed;
import org.kingcobra.mac.LedgerQueries;
import org.kingcobra.mac.LedgerQueries.TrailOf;
import org.kingcobra.mac.Money;
import org.kingcobra.mac.Payment;
import org.kingcobra.mac.Trail;
import org.kingcobra.mac.wire.LedgerCommand;
import org.kingcobra.mac.wire.Transfer;
import org.kingcobra.mac.wire.TransferReply;

/** Shows the request and the answer of a receipt to people. Any client may have written the request, so nothing here trusts it. */
final class CallText {
    /** Longer values are shown by their size and digest. */
    private static final int DECODED_BYTES_MAX = 256 << 10;

    private static final int TRANSFERS_SHOWN = 20;

    /** One or two short words, which cannot pass for a further statement of the group. */
    private static final Pattern PLAIN_REFERENCE = Pattern.compile("[\\w#/-]{1,16}( [\\w#/-]{1,16})?");

    private final ApiSchema schema;
    private final AddressBook names;
    private final ClientId sender;
    private final RequestedOperation request;
    private final Reply reply;
    private final boolean isTransfer;
    private final Optional<NamedRequest> named;
    private final Optional<Declaration> declared;

    CallText(List<Mount> mounts, AddressBook names, Proven.Answered call) {
        this.schema = Services.schema(mounts, RecordCodec.NEWEST);
        this.isTransfer = !call.isQuery()
                && mounts.stream()
                        .anyMatch(mount -> mount.tag() == call.request().service()
                                && mount.name().equals(Ledger.NAME));
        this.names = names;
        this.sender = call.operation().client();
        this.request = call.request();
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
                    .map(unused -> "answer");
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
            return "{\"bytes\":" + bytes.size() + ",\"sha256\":\"" + Digest.of(bytes) + "\"}";
        }
        return bytes.isValidUtf8() && SafeText.isHarmless(bytes.toStringUtf8())
                ? "{\"text\":" + SafeText.json(bytes) + "}"
                : "{\"undecoded\":\"" + HexFormat.of().formatHex(bytes.toByteArray()) + "\"}";
    }

    /** Sentences that explain the answers of standard services whose records are hard to read. */
    List<String> meaning() {
        List<String> lines = new ArrayList<>();
        if (reply.isDone() && typeMismatch().isEmpty()) {
            typed(Mint.class)
                    .flatMap(mint -> minted(mint.denomination() * mint.count(), mint.receiver()))
                    .ifPresent(lines::add);
            typed(MintAmount.class)
                    .flatMap(mint -> minted(mint.amount(), mint.receiver()))
                    .ifPresent(lines::add);
            if (typed(Money.Pay.class).isPresent()
                    || typed(LedgerQueries.PaymentOf.class).isPresent()) {
                RecordCodec.of(Payment.class)
                        .tryDecode(reply.result())
                        .map(this::paid)
                        .ifPresent(lines::add);
            }
            typed(Recall.class)
                    .ifPresent(recall -> lines.add(
                            "The answer is the sender's own earlier command, and says nothing about its outcome."));
            typed(TrailOf.class).ifPresent(query -> lines.addAll(trail(query)));
            typed(Redeem.class).flatMap(redeem -> doubleSpend()).ifPresent(lines::add);
            typed(ShowReading.class).map(show -> equivocation(show.told())).ifPresent(lines::add);
            typed(LookUpVerdict.class)
                    .flatMap(query -> RecordCodec.of(Verdict.class).tryDecode(reply.result()))
                    .map(this::verdict)
                    .ifPresent(lines::add);
        }
        lines.addAll(isTransfer && (reply.isDone() || !reply.effective()) ? transfer() : List.of());
        return lines;
    }

    /** The payments that a service has put into its answer. They rest on that service's word. */
    List<String> reportedPayments() {
        RecordCodec<Payment> codec = RecordCodec.of(Payment.class);
        List<String> lines = new ArrayList<>();
        JsonDecoder finder = new JsonDecoder(schema, (type, bytes) -> {
            if (type.name().equals(codec.name()) && lines.size() < TRANSFERS_SHOWN) {
                codec.tryDecode(bytes).ifPresent(payment -> lines.add("The service reports that " + paid(payment)));
            }
        });
        return reply.isDone()
                        && decoded(reply.result(), entry -> entry.answer().orElseThrow(), finder)
                                .isPresent()
                ? lines
                : List.of();
    }

    private <T> Optional<T> typed(Class<T> type) {
        return named.flatMap(unused -> NamedRequest.decode(request.payload(), type));
    }

    private String paid(Payment payment) {
        if (payment.minted()) {
            return names.name(payment.from()) + " minted " + payment.amount() + " for " + names.name(payment.to())
                    + ".";
        }
        String purpose = payment.reference()
                .filter(text -> !text.isEmpty())
                .map(text -> PLAIN_REFERENCE.matcher(text).matches()
                        ? " for " + text
                        : ". The payer's own words, which the group has not checked: " + SafeText.json(text))
                .orElse("");
        return names.name(payment.from()) + " paid " + names.name(payment.to()) + " " + payment.amount() + purpose
                + ".";
    }

    private Optional<String> minted(long amount, ClientId receiver) {
        return RecordCodec.of(Minted.class)
                .tryDecode(reply.result())
                .map(minted -> names.name(sender) + " minted " + amount + " for "
                        + names.name(receiver) + ", in " + minted.count() + " coins from coin "
                        + minted.first().serial() + " on.");
    }

    private List<String> trail(TrailOf query) {
        List<String> lines = new ArrayList<>();
        Trail.decode(reply.result())
                .toOptional()
                .filter(trail ->
                        trail.reasonAgainst(query.coin(), trail.roots()).isEmpty())
                .ifPresent(trail -> {
                    for (Trail.Step step : trail.steps()) {
                        lines.add("Coin " + query.coin().serial() + ", move "
                                + step.facts().position() + ": "
                                + step.facts().kind() + " to " + names.name(step.holder()) + " in batch "
                                + step.facts().sequence() + ".");
                    }
                    if (!trail.isComplete()) {
                        lines.add("The trail continues at hop " + trail.nextHop() + ", which this file does not hold.");
                    }
                });
        return lines;
    }

    private Optional<String> doubleSpend() {
        return RecordCodec.of(Redeemed.class)
                .tryDecode(reply.result())
                .flatMap(outcome -> outcome instanceof Redeemed.DoubleSpent spent
                        ? DoubleSpend.decode(spent.bytes()).toOptional()
                        : Optional.empty())
                .map(evidence -> "Double spend: " + names.name(evidence.accused()) + " signed a payment slip for coin "
                        + evidence.coin().serial() + " to "
                        + names.name(evidence.slip().receiver())
                        + ", and gave that coin to somebody else.");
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
        return "Equivocation: sensor " + names.name(told.sensor()) + " signed ["
                + told.reading().lo() + ", "
                + told.reading().hi() + "] to " + names.name(told.receiver()) + " for round "
                + told.reading().round()
                + " of channel " + SafeText.of(told.channel()) + ", and sent the group another interval.";
    }

    /** The moves of a transfer. The group's services may differ from the reader's, so the columns are checked. */
    private List<String> transfer() {
        LedgerCommand command;
        TransferReply answer;
        try {
            command = BoundedProtoParser.parse(LedgerCommand.getDefaultInstance(), request.payload());
            answer = BoundedProtoParser.parse(
                    TransferReply.getDefaultInstance(), reply.isDone() ? reply.result() : ByteString.EMPTY);
        } catch (InvalidProtocolBufferException e) {
            return List.of(); // The report shows the bytes.
        }
        Transfer columns = command.hasTransferBatch() ? command.getTransferBatch() : command.getTransfer();
        int count = columns.getCoinsCount();
        long value = answer.getValue();
        boolean hasReceivers =
                (columns.getReceiversCount() == 1 || columns.getReceiversCount() == columns.getCoinsCount())
                        && columns.getReceiverTableList().stream().allMatch(key -> key.size() == ClientId.BYTES)
                        && (columns.getReceiverTableCount() == 0
                                || columns.getReceiversList().stream()
                                        .allMatch(index -> index >= 0 && index < columns.getReceiverTableCount()));
        if (!hasReceivers || (answer.getStatusesCount() > 0 && answer.getStatusesCount() != count)) {
            return List.of();
        }
        List<String> lines = new ArrayList<>();
        if (value > 0 && columns.getReceiversCount() > 0) {
            boolean hasOneReceiver =
                    columns.getReceiversList().stream().distinct().count() == 1;
            lines.add(names.name(sender) + " paid " + value + " to "
                    + (hasOneReceiver ? receiver(columns, 0) : "several keys") + ".");
        }
        IntPredicate hasMoved = i ->
                reply.isDone() && (answer.getStatusesCount() == 0 || answer.getStatuses(i) == CoreStatus.DONE.code());
        for (int i = 0; i < Math.min(count, TRANSFERS_SHOWN); i++) {
            boolean hasOwnReason = reply.isDone() && !hasMoved.test(i);
            lines.add("Coin " + columns.getCoins(i) + (hasMoved.test(i) ? " went to " : " did NOT go to ")
                    + receiver(columns, i)
                    + (hasOwnReason
                            ? ": " + new Reply(false, answer.getStatuses(i), ByteString.EMPTY).statusName()
                            : "")
                    + ".");
        }
        if (count > TRANSFERS_SHOWN) {
            long moved =
                    IntStream.range(TRANSFERS_SHOWN, count).filter(hasMoved).count();
            lines.add(moved + " of " + (count - TRANSFERS_SHOWN) + " more coins moved.");
        }
        return lines;
    }

    private String receiver(Transfer columns, int coin) {
        int receiver = columns.getReceivers(columns.getReceiversCount() == 1 ? 0 : coin);
        return columns.getReceiverTableCount() == 0
                ? "participant " + receiver
                : names.name(new ClientId(columns.getReceiverTable(receiver)));
    }
}
