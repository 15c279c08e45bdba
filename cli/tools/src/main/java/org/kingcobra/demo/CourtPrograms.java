package org.kingcobra.demo;

import static com.google.common.base.Preconditions.checkState;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.court.CourtCase;
import org.kingcobra.court.CourtCommands.DecideCase;
import org.kingcobra.court.Matter;
import org.kingcobra.court.Panel.Vote;
import org.kingcobra.court.client.Arbiter;
import org.kingcobra.court.client.CourtReader;
import org.kingcobra.court.client.Judge;
import org.kingcobra.court.client.Litigant;

/** Runs the library's own programs of arbiters and litigants. The demo adds only the arbiters' judgment. */
final class CourtPrograms {
    /** A seller that is no cheat gives the price of a defect back. */
    static final Litigant.Policy CONCEDES_DEFECTS = new Litigant.Policy() {
        @Override
        public boolean concedes(CourtCase open) {
            return open.matter().reply().isPresent() && SquareNumberGoods.isClaimTrue(open.matter());
        }
    };

    private final Population population;
    private final Client authority;
    private final CourtReader reader;
    private final Map<String, Litigant> litigants = new TreeMap<>();
    private final Map<ClientId, Supplier<CompletableFuture<Integer>>> programs = new TreeMap<>();

    CourtPrograms(Population population, ParticipantKeys participants) {
        this.population = population;
        authority = participants.client(ParticipantKeys.AUTHORITY);
        reader = new CourtReader(authority);
        for (String name : population.arbiters()) {
            programs.put(
                    participants.id(name),
                    new Arbiter(participants.client(name), participants.identity(name), judge(name))::step);
        }
        for (List<String> role : List.of(population.buyers(), population.sellers())) {
            for (String name : role) {
                Litigant litigant = new Litigant(
                        participants.client(name),
                        participants.identity(name),
                        population.conduct(name) == MemberBehavior.CHEAT ? Litigant.Policy.DEFAULT : CONCEDES_DEFECTS);
                litigants.put(name, litigant);
                programs.put(participants.id(name), litigant::step);
            }
        }
    }

    private Judge judge(String name) {
        return matter -> SquareNumberGoods.isClaimTrue(matter) == isWrong(name, matter) ? Vote.REJECT : Vote.UPHOLD;
    }

    private boolean isWrong(String arbiter, Matter matter) {
        return population.conduct(arbiter) == MemberBehavior.FALSE_VOTER
                || population.happens(
                        population.rates().misjudging(),
                        arbiter + " misjudges " + matter.request().toStringUtf8());
    }

    Litigant litigant(String name) {
        return Objects.requireNonNull(litigants.get(name), name);
    }

    /** Lets all programs take their turns until each case has its verdict. The authority dismisses a tied claim. */
    void sit() {
        for (List<ClientId> awaited = awaited(); !awaited.isEmpty(); awaited = awaited()) {
            List<Integer> taken = ParticipantKeys.together(
                    awaited, key -> Objects.requireNonNull(programs.get(key)).get());
            checkState(taken.stream().anyMatch(turns -> turns > 0), "the court waits in vain for %s", awaited);
        }
        for (CourtCase tied : reader.openCases(Integer.MAX_VALUE)) {
            authority.call(new DecideCase(tied.number(), 0, "the arbiters are tied"));
        }
    }

    private List<ClientId> awaited() {
        return reader.openCases(Integer.MAX_VALUE).stream()
                .flatMap(open -> open.awaited().stream())
                .distinct()
                .toList();
    }
}
