package org.kingcobra.workload.consortium;

import static java.util.Objects.requireNonNull;
import static org.kingcobra.sim.check.InvariantId.PARTY_SHARES;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.authority.AuthorityCommands;
import org.kingcobra.bft.idempotency.IdempotencyService.ExecuteOnce;
import org.kingcobra.bft.internal.execution.typed.StorageQuota;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.ReadResponse;
import org.kingcobra.bft.internal.node.replica.PendingReads;
import org.kingcobra.bft.internal.pool.EnvelopeWork;
import org.kingcobra.bft.internal.request.Envelope;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.ReadEvents;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientInstance;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.service.ChangeSetting;
import org.kingcobra.bft.status.PartyUsage;
import org.kingcobra.sim.internal.script.ScriptedReplica;

/**
 * One party attacks each shared resource with a thousand keys, its own key and its replica. The models would repeat a
 * wrong rule about shares, so they rest. The invariant {@code party-shares} judges the promise itself: no other party
 * within its share is refused, kept waiting, or loses data. The others then suspend the party during its flood, and
 * lift the suspension.
 */
final class ResourceExhaustionAttack {
    static final int KEYS = 1_000;

    private static final int JUNK_BYTES = 4 << 10;
    private static final int BACKLOG = 48;

    private final GroupDriver group;
    private final PartyTraffic business;
    private final String attacker;
    private final Map<String, Identity> clerks = new TreeMap<>();
    private final Map<String, Reply> firstTickets = new TreeMap<>();
    private final List<Identity> crowd;

    /** How often each clerk has used each resource. Three uses are within each share. */
    private int uses;

    ResourceExhaustionAttack(GroupDriver group, PartyTraffic business, String attacker) {
        this.group = group;
        this.business = business;
        this.attacker = attacker;
        crowd = Stream.generate(() -> group.keys.identity("crowd")).limit(KEYS).toList();
    }

    void run() {
        suspendUnderTheModels();
        group.oracle.stopPredicting();
        for (String party : business.partyKeys.keySet()) {
            if (!party.equals(attacker)) {
                Identity clerk = group.keys.identity("clerk");
                clerks.put(party, clerk);
                permit(party, List.of(clerk));
            }
        }
        permit(attacker, crowd.subList(2, KEYS)); // The first two have their permits.
        serveClerksBehind(List.of());
        clerks.forEach((party, clerk) -> firstTickets.put(party, ticketOf(clerk)));
        group.advanceClocks(1_000_000);

        List<Envelope> flood = flood();
        serveClerksBehind(flood);
        for (int resource = 0; resource < useEach().size(); resource++) {
            requireLimit(flood.subList(0, KEYS), resource);
        }
        group.advanceClocks(1_000_000);
        fillReplicas();
        decide(AuthorityCommands.request(
                new ChangeSetting(ScarceResourceService.MOTTO, "unbowed").requestTo(ScarceResourceService.NAME)));
        suspendDuringFlood();
        serveClerksBehind(List.of());
        checkNothingIsLost();
        serveFellowBehind(crowd.get(KEYS - 2), crowd.get(KEYS - 3));
    }

    /** One customer has a backlog of costly commands, and of reads that must wait. Another of its party still has its turn. */
    private void serveFellowBehind(Identity hostile, Identity fellow) {
        group.awaitRest();
        long before = group.oracle.reference().state().sequence();
        Optional<RequestedOperation> query =
                Optional.of(RequestedOperation.of(new ScarceResourceService.HoldingsOf(attacker)));
        List<ReadResponse> answers = new ArrayList<>();
        group.voterOf(clerks.keySet().iterator().next()).input((node, now) -> {
            node.read(
                    new PendingReads.ReadRequest(readId(fellow, Long.MAX_VALUE), before + 1, query, answers::add), now);
            for (int i = 0; i < 2 * KEYS; i++) {
                node.read(new PendingReads.ReadRequest(readId(hostile, i), before + 1, query, answer -> {}), now);
            }
        });
        List<RequestedOperation> costly =
                List.of(RequestedOperation.of(new FactoringApi.Compute(EnvelopeWork.CLIENT_STEPS_MAX / 4, 0)));
        long first = group.oracle.reference().state().firstFreeOperation(hostile.id());
        List<Envelope> envelopes = new ArrayList<>();
        EnvelopeSigner signer = new EnvelopeSigner(group.id(), hostile)
                .at(group.oracle.reference().state().agreedTimeMicros());
        IntStream.range(0, BACKLOG)
                .forEach(i -> envelopes.add(group.cluster.read(signer.sign(first + i, first, costly))));
        envelopes.add(group.sign(fellow, costly));
        group.order(envelopes);
        group.pass(1_000_000);

        long ahead = group.oracle.outcomes().tailMap(before, false).values().stream()
                .flatMap(batch -> batch.calls().stream())
                .takeWhile(call -> !call.operation().client().equals(fellow.id()))
                .filter(call -> call.operation().client().equals(hostile.id()))
                .count();
        InvariantViolationException.unless(
                ahead < BACKLOG / 2, PARTY_SHARES, "a customer waits for %s commands of another of its party", ahead);
        InvariantViolationException.unless(
                answers.stream().anyMatch(answer -> answer.result().isPresent()),
                PARTY_SHARES,
                "a customer loses its waiting read to another of its party");
    }

    /** After the attacker has left: the authority frees its storage, and no other party's. */
    void free() {
        decide(AuthorityCommands.freeStorage(attacker, ScarceResourceService.NAME, ScarceResourceService.FILES));
        group.await(
                "the storage of a former party", () -> holdingsOf(attacker).files() == 0, () -> group.advanceClocks(1));
        checkNothingIsLost();
    }

    private Identity keyOf(String party) {
        return requireNonNull(business.partyKeys.get(party));
    }

    private void permit(String party, List<Identity> clients) {
        Envelope permits =
                group.sign(keyOf(party), Lists.transform(clients, key -> business.permit(group, keyOf(party), key)));
        group.order(List.of(permits));
        requireDone(permits);
        group.awaitRest();
    }

    private void decide(AuthorityCommands.Command command) {
        new ProposalDriver(group, business)
                .decide(
                        command,
                        business.partyKeys.keySet().stream()
                                .filter(name -> !name.equals(attacker))
                                .toList());
    }

    private static ExecuteOnce ticket(int number) {
        return ticket(number, "");
    }

    private static ExecuteOnce ticket(int number, String note) {
        ByteString payload = NamedRequest.payloadOf(new ScarceResourceService.NextTicket());
        return new ExecuteOnce("ticket-" + number, NamedRequest.TAG, payload, note, 0);
    }

    private Reply ticketOf(Identity clerk) {
        return NamedRequest.answer(ticket(0), group.call(clerk, RequestedOperation.of(ticket(0))))
                .orThrow()
                .reply();
    }

    private List<RequestedOperation> useEach() {
        return useEach("");
    }

    private List<RequestedOperation> useEach(String note) {
        return Stream.of(
                        new ScarceResourceService.Rent(),
                        new ScarceResourceService.Notice(),
                        ticket(uses, note),
                        new ScarceResourceService.Keep("x".repeat(100)))
                .map(RequestedOperation::of)
                .toList();
    }

    /** The first keys also set timers and take whole shares of work. The party's own key opens proposals. No id fits a prepaid reserve. */
    private List<Envelope> flood() {
        List<Envelope> flood = new ArrayList<>();
        for (Identity key : crowd) {
            List<RequestedOperation> operations = new ArrayList<>(useEach("x".repeat(StorageQuota.PREPAID_ID_BYTES)));
            if (flood.size() < 16) {
                operations.add(RequestedOperation.of(
                        new ScarceResourceService.KeepLater(ScarceResourceService.CAPACITY_BYTES / 8)));
                operations.add(RequestedOperation.of(new FactoringApi.Compute(EnvelopeWork.CLIENT_STEPS_MAX / 2, 0)));
            } else {
                // A party's smallest envelopes have the first turns, so this keeps the costly ones first.
                operations.add(RequestedOperation.of(new ScarceResourceService.HoldingsOf("x".repeat(100))));
            }
            flood.add(group.sign(key, operations));
        }
        flood.add(group.sign(
                keyOf(attacker),
                IntStream.range(0, 300)
                        .mapToObj(number -> RequestedOperation.of(
                                new FactoringApi.Decree("junk " + number, FactoringApi.Ending.SUCCEED)))
                        .toList()));
        return flood;
    }

    private void serveClerksBehind(List<Envelope> flood) {
        // Small envelopes would come first even if each key had a turn.
        List<RequestedOperation> operations = new ArrayList<>(useEach());
        operations.add(
                RequestedOperation.of(new ScarceResourceService.HoldingsOf("x".repeat(flood.isEmpty() ? 0 : 8_000))));
        List<Envelope> honest = clerks.values().stream()
                .map(clerk -> group.sign(clerk, operations))
                .toList();
        uses++;
        long before = group.oracle.reference().state().sequence();
        group.order(ImmutableList.copyOf(Iterables.concat(flood, honest)));
        List<ClientId> order = group.oracle.outcomes().tailMap(before, false).values().stream()
                .flatMap(batch -> batch.calls().stream())
                .map(call -> call.operation().client())
                .distinct()
                .toList();
        for (Envelope envelope : honest) {
            int position = order.indexOf(envelope.client());
            InvariantViolationException.unless(
                    position < KEYS / 4, PARTY_SHARES, "an honest party waits for %s keys of another", position);
            requireDone(envelope);
        }
    }

    private void requireLimit(List<Envelope> flood, int index) {
        long served =
                flood.stream().filter(each -> replyTo(each, index).isDone()).count();
        InvariantViolationException.unless(
                served > 0 && served < KEYS / 2,
                PARTY_SHARES,
                "operation %s succeeds for %s keys of one party",
                index,
                served);
    }

    /** The refusal of a request id comes within a successful reply. */
    private Reply replyTo(Envelope envelope, int index) {
        Reply reply = group.oracle.replyTo(envelope.operationId(index)).orElseThrow();
        boolean hasId = NamedRequest.decode(envelope.operations().get(index).payload())
                .filter(request ->
                        request.name().equals(RecordCodec.of(ExecuteOnce.class).name()))
                .isPresent();
        return hasId && reply.isDone()
                ? NamedRequest.answer(ticket(0), reply).orThrow().reply()
                : reply;
    }

    private void requireDone(Envelope envelope) {
        for (int index = 0; index < envelope.operations().size(); index++) {
            Reply reply = replyTo(envelope, index);
            InvariantViolationException.unless(
                    reply.isDone(),
                    PARTY_SHARES,
                    "a party within its share gets %s for operation %s",
                    reply.statusName(),
                    index);
        }
    }

    /** The attacker's replica forwards junk, and the crowd sends reads that must wait. */
    private void fillReplicas() {
        group.awaitRest();
        ScriptedReplica own = group.voterOf(attacker);
        ScriptedReplica victim = group.voterOf(group.random.pick(List.copyOf(clerks.keySet())));
        Optional<RequestedOperation> query =
                Optional.of(RequestedOperation.of(new ScarceResourceService.HoldingsOf(attacker)));
        long next = group.oracle.reference().state().sequence() + 1;
        List<ReadResponse> answers = new ArrayList<>();
        int reads = 100;
        victim.input((node, now) -> {
            for (int i = 0; i < 5 * KEYS; i++) {
                if (i % (5 * KEYS / reads) == 0) {
                    node.read(
                            new PendingReads.ReadRequest(
                                    readId(clerks.values().iterator().next(), i), next, query, answers::add),
                            now);
                }
                node.read(new PendingReads.ReadRequest(readId(crowd.get(i % KEYS), i), next, query, answer -> {}), now);
            }
        });

        for (Identity key : Iterables.concat(List.of(own.key), crowd.subList(0, 64))) {
            own.broadcast(new Message.Forward(group.sign(key, useEach()).bytes()));
        }
        group.advanceClocks(1);
        group.awaitRest();
        group.pass(1_000_000);
        answers.removeIf(answer -> answer.result().isEmpty());
        InvariantViolationException.unless(
                answers.size() == reads,
                PARTY_SHARES,
                "an honest party loses %s waiting reads",
                reads - answers.size());
    }

    /** The oracle judges the answers to the party's client and to its own key. */
    private void suspendUnderTheModels() {
        permit(attacker, crowd.subList(0, 1));
        List<RequestedOperation> operations = List.of(
                RequestedOperation.of(new FactoringApi.Compute(1, 0)),
                business.permit(group, keyOf(attacker), crowd.get(1)),
                business.ofAuthority(AuthorityCommands.retract()));
        for (var change : List.of(AuthorityCommands.suspend(attacker), AuthorityCommands.liftSuspension(attacker))) {
            decide(change);
            for (Identity key : List.of(crowd.get(0), keyOf(attacker))) {
                operations.forEach(operation -> group.call(key, operation));
            }
        }
    }

    /** Each history keeps what is ordered, so the replicas must stop ordering the junk of a suspended party. */
    private void suspendDuringFlood() {
        List<RequestedOperation> junk =
                List.of(new RequestedOperation(NamedRequest.TAG, ByteString.copyFrom(new byte[JUNK_BYTES])));
        long before = orderedBytes();
        group.order(List.of(group.sign(crowd.get(0), junk)));
        InvariantViolationException.unless(
                orderedBytes() > before + JUNK_BYTES, PARTY_SHARES, "a party's junk is not counted");
        ScarceResourceService.Holdings held = holdingsOf(attacker);
        group.cluster.submit(
                crowd.stream().limit(100).map(key -> group.sign(key, junk)).toList());
        decide(AuthorityCommands.suspend(attacker));
        group.awaitRest();

        long first = group.oracle
                .reference()
                .state()
                .firstFreeOperation(keyOf(attacker).id());
        List<Envelope> further = IntStream.range(0, 50)
                .boxed()
                .flatMap(i ->
                        Stream.of(group.sign(crowd.get(100 + i), junk), group.sign(keyOf(attacker), first + i, junk)))
                .toList();
        group.cluster.submit(further);
        group.pass(1_000_000);
        long ordered = further.stream()
                .filter(group.oracle.reference().state()::isSpent)
                .count();
        InvariantViolationException.unless(
                ordered < further.size() / 4,
                PARTY_SHARES,
                "a suspended party has %s envelopes ordered at once",
                ordered);

        decide(AuthorityCommands.liftSuspension(attacker));
        Reply again = group.call(crowd.get(KEYS - 1), RequestedOperation.of(new ScarceResourceService.NextTicket()));
        InvariantViolationException.unless(
                again.isDone() && holdingsOf(attacker).equals(held), PARTY_SHARES, "a suspension outlasts its lifting");
    }

    private long orderedBytes() {
        return group.oracle.reference().state().partyUsage().stream()
                .filter(usage -> usage.party().equals(attacker))
                .mapToLong(PartyUsage::orderedBytes)
                .sum();
    }

    private ScarceResourceService.Holdings holdingsOf(String party) {
        ScarceResourceService.HoldingsOf query = new ScarceResourceService.HoldingsOf(party);
        return NamedRequest.answer(query, group.call(clerks.values().iterator().next(), RequestedOperation.of(query)))
                .orThrow();
    }

    private void checkNothingIsLost() {
        ReadEvents all = new ReadEvents(
                ReadEvents.Start.POSITION,
                ReadEvents.Position.START,
                List.of(NamedRequest.topic(ScarceResourceService.Notice.class, "")));
        clerks.forEach((party, clerk) -> {
            ScarceResourceService.Holdings held = holdingsOf(party);
            InvariantViolationException.unless(
                    held.equals(new ScarceResourceService.Holdings(uses, uses, "unbowed")),
                    PARTY_SHARES,
                    "%s is left with %s",
                    party,
                    held);
            InvariantViolationException.unless(
                    ticketOf(clerk).equals(firstTickets.get(party)), PARTY_SHARES, "%s has lost a request id", party);
            ReadEvents.Page page = Answer.of(
                            group.call(clerk, FactoringRequestGenerator.toEventsOf(ScarceResourceService.NAME, all)),
                            RecordCodec.of(ReadEvents.Page.class))
                    .orThrow();
            InvariantViolationException.unless(
                    page.outcome() == ReadEvents.Outcome.CAUGHT_UP, PARTY_SHARES, "%s has lost retained events", party);
        });
    }

    private static PendingReads.ReadId readId(Identity key, long number) {
        return new PendingReads.ReadId(new ClientInstance(key.id(), 0), number);
    }
}
