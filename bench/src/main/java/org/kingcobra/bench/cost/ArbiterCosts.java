package org.kingcobra.bench.cost;

import static org.kingcobra.bench.cost.MarketCosts.BOB;
import static org.kingcobra.bench.cost.MarketCosts.EVE;
import static org.kingcobra.bench.cost.MarketCosts.MINT;
import static org.kingcobra.bench.cost.MarketCosts.START_MICROS;

import com.google.protobuf.ByteString;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.kingcobra.arbiter.ArbiterCommands;
import org.kingcobra.arbiter.ArbiterRules;
import org.kingcobra.arbiter.ArbiterService;
import org.kingcobra.arbiter.CaseId;
import org.kingcobra.arbiter.Exhibit;
import org.kingcobra.arbiter.OpenCase;
import org.kingcobra.arbiter.ReplicaFaultVerifier;
import org.kingcobra.arbiter.Seals;
import org.kingcobra.arbiter.tally.ArbiterVote;
import org.kingcobra.bench.cost.ServiceCosts.Asked;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.NamedRequest;
import org.kingcobra.bft.internal.execution.SignedReplies;
import org.kingcobra.bft.internal.wire.Attestation;
import org.kingcobra.bft.internal.wire.Leaf;
import org.kingcobra.bft.internal.wire.SignedReply;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.fusion.service.FusionService;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.request.Complaint;
import org.kingcobra.request.MarketLimits;
import org.kingcobra.request.RequestService;

/** The arbiters' rows: Eve complains as often as she can, of every provider, with evidence that takes long to check. */
public final class ArbiterCosts {
    private static final int MANY = 8_192;
    private static final int ARBITERS = 256;
    private static final Identity REPLICA = Identities.wellKnown("replica 0");
    private static final CaseId FIRST = new CaseId(1);
    private static final ByteString SECRET = Digest.ZERO.bytes();
    private static final ArbiterRules RULES = ArbiterRules.usual(MINT.id(), 33);

    /** Where Eve alone decides every case. */
    public static final ServiceCosts OF_ONE_ARBITER = service("arbiters", ArbiterRules.usual(MINT.id(), 0))
            .add("open vote", replica -> {
                replica.advanceTo(START_MICROS);
                replica.execute(MINT, ArbiterService.TAG, ArbiterCommands.enrol(EVE.id()));
                List<CaseId> open = inSession(replica);
                drawPanels(replica);
                eachCase(
                        replica,
                        one -> ArbiterCommands.sealVote(
                                one.id(), Seals.vote(one.digest(), EVE.id(), ArbiterVote.INNOCENT, SECRET)));
                return commands(
                        ArbiterService.TAG,
                        open.size(),
                        i -> ArbiterCommands.openVote(open.get(i), ArbiterVote.INNOCENT, SECRET));
            })
            .add("seal vote", replica -> {
                replica.advanceTo(START_MICROS);
                replica.execute(MINT, ArbiterService.TAG, ArbiterCommands.enrol(EVE.id()));
                List<CaseId> open = inSession(replica);
                drawPanels(replica);
                return commands(
                        ArbiterService.TAG, open.size(), i -> ArbiterCommands.sealVote(open.get(i), Digest.ZERO));
            });

    public static final ServiceCosts COMMANDS = service("arbiters", RULES)
            .add("report, empty", replica -> {
                fullDocket(replica);
                return commands(NamedRequest.TAG, MANY, i -> report(stranger(i), List.of()));
            })
            .add("report with evidence", replica -> {
                begin(replica);
                List<ByteString> evidence = Collections.nCopies(
                        MarketLimits.EVIDENCE_PIECES,
                        ArbiterCommands.attachment(ReplicaFaultVerifier.KIND, evidence()));
                return commands(NamedRequest.TAG, MANY, i -> report(stranger(i), evidence));
            })
            .add("submit words", replica -> {
                complain(replica, EVE, BOB.id());
                return commands(
                        ArbiterService.TAG,
                        MANY,
                        i -> ArbiterCommands.submitExhibit(
                                FIRST, Exhibit.STATEMENT, ByteString.copyFromUtf8("words " + i)));
            })
            .add("submit evidence", replica -> {
                complain(replica, EVE, BOB.id());
                ByteString evidence = evidence();
                return commands(
                        ArbiterService.TAG,
                        MANY,
                        i -> ArbiterCommands.submitExhibit(FIRST, ReplicaFaultVerifier.KIND, evidence));
            })
            .add("seal contribution", replica -> {
                List<CaseId> open = inSession(replica);
                return commands(
                        ArbiterService.TAG,
                        open.size(),
                        i -> ArbiterCommands.sealContribution(open.get(i), Digest.ZERO));
            })
            .add("open contribution", replica -> {
                List<CaseId> open = inSession(replica);
                eachCase(
                        replica,
                        one -> ArbiterCommands.sealContribution(
                                one.id(), Seals.contribution(one.digest(), EVE.id(), SECRET)));
                passAll(replica, RULES.windows().lotteryMicros());
                return commands(
                        ArbiterService.TAG, open.size(), i -> ArbiterCommands.openContribution(open.get(i), SECRET));
            })
            .add("read case", replica -> {
                complain(replica, BOB, EVE.id());
                return commands(ArbiterService.TAG, MANY, i -> ArbiterCommands.readCase(FIRST));
            })
            .add("read verdict", replica -> {
                begin(replica);
                List<ByteString> evidence = List.of(
                        ArbiterCommands.attachment(ReplicaFaultVerifier.KIND, ByteString.copyFrom(new byte[16_000])));
                replica.execute(EVE, NamedRequest.TAG, report(BOB.id(), evidence));
                return commands(ArbiterService.TAG, MANY, i -> ArbiterCommands.readVerdict(FIRST));
            })
            .add("enrol, lift a sentence", replica -> {
                begin(replica);
                return commands(
                        ArbiterService.TAG,
                        MANY,
                        i -> i % 2 == 0
                                ? ArbiterCommands.enrol(stranger(i))
                                : ArbiterCommands.liftSentence(BOB.id(), FIRST, "x".repeat(256)));
            })
            .add("strike off", replica -> {
                begin(replica);
                return new Asked(
                        MINT,
                        ArbiterService.TAG,
                        IntStream.range(0, MANY)
                                .mapToObj(i -> i % 2 == 0
                                        ? ArbiterCommands.strikeOff(EVE.id())
                                        : ArbiterCommands.enrol(EVE.id()))
                                .toList());
            })
            .add("read docket", replica -> {
                fullDocket(replica);
                return commands(ArbiterService.TAG, MANY, i -> ArbiterCommands.readDocket(FIRST));
            })
            .add("read sentences", replica -> {
                begin(replica);
                return commands(ArbiterService.TAG, MANY, i -> ArbiterCommands.readSentences(BOB.id()));
            });

    private ArbiterCosts() {}

    private static ServiceCosts service(String name, ArbiterRules rules) {
        return new ServiceCosts(
                name,
                Ledger.mount(LedgerConfiguration.usual(MINT.id(), Long.MAX_VALUE)),
                FusionService.MOUNT,
                RequestService.mount(MINT.id()),
                ArbiterService.mount(rules, ServiceHarness.genesis()));
    }

    private static void drawPanels(ServiceHarness replica) {
        eachCase(
                replica,
                one -> ArbiterCommands.sealContribution(one.id(), Seals.contribution(one.digest(), EVE.id(), SECRET)));
        eachCase(replica, one -> ArbiterCommands.openContribution(one.id(), SECRET));
    }

    private static void eachCase(ServiceHarness replica, Function<OpenCase, ByteString> command) {
        replica.service(ArbiterService.class)
                .openCases()
                .forEach(one -> replica.execute(EVE, ArbiterService.TAG, command.apply(one)));
    }

    private static void begin(ServiceHarness replica) {
        replica.advanceTo(START_MICROS);
        List<ByteString> roll = IntStream.range(1, ARBITERS)
                .mapToObj(i -> ArbiterCommands.enrol(stranger(i)))
                .toList();
        replica.executeTogether(MINT, ArbiterService.TAG, roll);
        replica.execute(MINT, ArbiterService.TAG, ArbiterCommands.enrol(EVE.id()));
    }

    private static void complain(ServiceHarness replica, Identity complainant, ClientId accused) {
        if (replica.agreedTimeMicros() == 0) {
            begin(replica);
        }
        replica.execute(complainant, NamedRequest.TAG, report(accused, List.of()));
    }

    /** Of keys that cost nothing. */
    private static void fullDocket(ServiceHarness replica) {
        for (int i = 0; i < 512; i++) {
            complain(replica, Identities.wellKnown("costs complainant " + i / 4), stranger(1_000 + i));
        }
    }

    /** Cases that await the arbiters' contributions. */
    private static List<CaseId> inSession(ServiceHarness replica) {
        fullDocket(replica);
        passAll(replica, RULES.windows().gatheringMicros());
        return replica.service(ArbiterService.class).openCases().stream()
                .map(OpenCase::id)
                .toList();
    }

    /** Lets time pass, and all cases that are due move on: a few at a time. */
    private static void passAll(ServiceHarness replica, long micros) {
        for (int i = 0; i < 64; i++) {
            replica.advanceTo(replica.agreedTimeMicros() + (i == 0 ? micros : 1));
        }
    }

    private static ByteString report(ClientId accused, List<ByteString> evidence) {
        return NamedRequest.payloadOf(new Complaint(accused, Optional.empty(), evidence));
    }

    /** Two answers of a replica, whose signatures verify, and which contradict nothing. */
    private static ByteString evidence() {
        ByteString leaf = Leaf.getDefaultInstance().toByteString();
        Attestation.Builder batch = Attestation.newBuilder()
                .setGroup(ServiceHarness.groupId().bytes())
                .setSequence(1)
                .setChainHead(SECRET);
        SignedReply answer = SignedReplies.alone(REPLICA, batch, leaf);
        return ReplicaFaultVerifier.content(answer.toByteString(), List.of(answer.toByteString()));
    }

    private static ClientId stranger(int number) {
        return new ClientId(
                Digest.of(ByteString.copyFromUtf8("stranger " + number)).bytes());
    }

    private static Asked commands(int service, int count, IntFunction<ByteString> command) {
        int fit = ServiceCosts.timesInAnEnvelope(command.apply(0).size() + 8); // numbers grow
        return new Asked(
                EVE,
                service,
                IntStream.range(0, Math.min(count, fit)).mapToObj(command).toList());
    }
}
