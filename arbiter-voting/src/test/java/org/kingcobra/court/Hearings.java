package org.kingcobra.court;

import static java.util.Objects.requireNonNull;
import static org.kingcobra.court.CourtFixture.key;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.court.CourtCommands.Concede;
import org.kingcobra.court.CourtCommands.Contest;
import org.kingcobra.court.CourtCommands.LookUpCase;
import org.kingcobra.court.CourtCommands.LookUpMember;
import org.kingcobra.court.CourtCommands.RevealNonce;
import org.kingcobra.court.CourtCommands.RevealVote;
import org.kingcobra.court.CourtCommands.SealVote;
import org.kingcobra.court.MemberRecord.TrackRecord;
import org.kingcobra.court.Panel.Vote;
import org.kingcobra.court.PartyMarket.Accuse;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerConfiguration;

/** Takes many disputes of a service through the real court, with the given votes. Arbiters have numbers from 0. */
final class Hearings {
    private static final Digest SECRET = Digest.of(ByteString.EMPTY);

    final ServiceHarness harness;
    private final List<String> arbiters;
    private final List<ClientId> roll;
    private final Function<String, Client> clients;
    private final Map<Long, String> claimants = new TreeMap<>();
    private final List<Verdict> alarms = new ArrayList<>();

    Hearings(ServiceHarness harness, List<String> arbiters, Function<String, Client> clients) {
        this.harness = harness;
        this.arbiters = arbiters;
        this.clients = clients;
        roll = arbiters.stream().map(CourtFixture::key).toList();
        arbiter(0).on(Verdict.class, alarms::add);
    }

    /** A court without fees, in a group without parties. */
    static Hearings withRoll(int size) {
        List<String> arbiters =
                IntStream.range(0, size).mapToObj(i -> "arbiter " + i).toList();
        CourtRules rules = CourtRules.defaults(
                key("authority"), arbiters.stream().map(CourtFixture::key).toList());
        ServiceHarness harness = ServiceHarness.with(
                Ledger.mount(LedgerConfiguration.defaults(key("authority"), 1)),
                Court.mount(rules.withFeePerSeat(0)),
                Services.mount("desk", PartyMarket::declareAccuse));
        harness.advanceTo(1_800_000_000_000_000L);
        Map<String, Client> clients = new TreeMap<>();
        return new Hearings(
                harness,
                arbiters,
                name -> clients.computeIfAbsent(name, _ -> harness.client(CourtFixture.identity(name))));
    }

    static Vote vote(boolean upholds) {
        return upholds ? Vote.UPHOLD : Vote.REJECT;
    }

    /** Hears a case before the whole roll, and lets so much time pass that the next one counts too. */
    void hear(IntFunction<Vote> votes) {
        hear("claimant", "accused", votes);
        harness.advance(Duration.ofHours(4));
    }

    /** Hears a case before the whole roll. */
    void hear(String claimant, String accused, IntFunction<Vote> votes) {
        long number = accuse(claimant, accused);
        clients.apply(accused).call(new Contest(number));
        sit(number, votes);
    }

    /** Both sides try nonces until the lot gives a panel that they want. The loser does not appeal. */
    void hearByLot(String claimant, String accused, Predicate<List<Integer>> isWanted, IntFunction<Vote> votes) {
        long number = seat(claimant, accused, isWanted);
        sit(number, votes);
        concede(number, claimant, accused);
    }

    /** Opens a case, and returns its number once a wanted panel sits. */
    long seat(String claimant, String accused, Predicate<List<Integer>> isWanted) {
        Client client = clients.apply(claimant);
        long number = accuse(claimant, accused);
        clients.apply(accused)
                .call(new Contest(number, Optional.of(CourtCase.commitment(SECRET)), /* appealIfAbsent= */ false));
        CourtCase open = client.call(new LookUpCase(number));
        Digest chosen = IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> Digest.hasher().add(i).digest())
                .filter(nonce -> isWanted.test(panel(open.withNonce(nonce).withNonce(SECRET))))
                .findFirst()
                .orElseThrow();
        client.call(new RevealNonce(number, chosen));
        clients.apply(accused).call(new RevealNonce(number, SECRET));
        return number;
    }

    /** The loser gives up its appeal, if it has one. */
    private void concede(long number, String claimant, String accused) {
        Answer<CourtCase> appealable =
                clients.apply(claimant).submit(new LookUpCase(number)).join();
        if (appealable.isDone()) {
            client(appealable.orThrow().awaited().contains(key(claimant)) ? claimant : accused)
                    .call(new Concede(number));
        }
        harness.advance(Duration.ofMillis(1));
    }

    private List<Integer> panel(CourtCase open) {
        return Panel.draw(roll, CourtRules.SEATS, open.seed(), 0).stream()
                .map(roll::indexOf)
                .toList();
    }

    /** The last panel of a case seals and reveals its votes. */
    void sit(long number, IntFunction<Vote> votes) {
        seal(number, votes).forEach((i, vote) -> reveal(number, i, vote));
        harness.advance(Duration.ofMillis(1));
    }

    /** Returns the sealed vote of each arbiter. */
    Map<Integer, Vote> seal(long number, IntFunction<Vote> votes) {
        CourtCase open = client(requireNonNull(claimants.get(number))).call(new LookUpCase(number));
        int round = open.panels().size() - 1;
        Map<Integer, Vote> cast = new TreeMap<>();
        open.awaited().forEach(key -> cast.put(roll.indexOf(key), votes.apply(roll.indexOf(key))));
        cast.forEach((i, vote) -> arbiter(i).call(new SealVote(number, round, Panel.seal(roll.get(i), vote, SECRET))));
        return cast;
    }

    void reveal(long number, int arbiter, Vote vote) {
        arbiter(arbiter).call(new RevealVote(number, vote, SECRET));
    }

    private long accuse(String claimant, String accused) {
        long number = client(claimant).call(new Accuse(key(accused), ""));
        claimants.put(number, claimant);
        return number;
    }

    Client client(String name) {
        return clients.apply(name);
    }

    private Client arbiter(int number) {
        return clients.apply(arbiters.get(number));
    }

    TrackRecord track(int arbiter) {
        return arbiter(arbiter).call(new LookUpMember(roll.get(arbiter))).track();
    }

    List<Verdict> alarms() {
        return List.copyOf(alarms);
    }

    /** The arbiter of each alarm so far, oldest first. */
    List<Integer> named() {
        return alarms.stream().map(alarm -> roll.indexOf(alarm.accused())).toList();
    }
}
