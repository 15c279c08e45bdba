package org.kingcobra.sim.service;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.testing.SimulatedParticipants;
import org.kingcobra.sim.random.RandomStream;

/** Shows the oracle's state to simulated participants, and collects the commands that they send in one turn. */
final class ParticipantTurn implements SimulatedParticipants.Turn {
    /** @param sender numbered as in {@link SequenceStep.Send} */
    record Move(int sender, ClientId key, Command<?> command) {}

    private final TestSpec test;
    private final ServiceView group;
    private final RandomStream random;
    private final List<Move> moves = new ArrayList<>();

    ParticipantTurn(TestSpec test, ServiceView group, long seed) {
        this.test = test;
        this.group = group;
        random = RandomStream.named(seed, "turn");
    }

    @Override
    public <R> Answer<R> ask(Query<R> query) {
        return group.askAs(ClientId.AUTHORITY, query);
    }

    @Override
    public Instant now() {
        return group.now();
    }

    @Override
    public int below(int bound) {
        return random.below(bound);
    }

    @Override
    public void send(ClientId sender, Command<?> command) {
        int number = SequenceStep.Send.numberOf(sender, group.clients(), test.participantIds());
        if (number != SequenceStep.Send.OUTSIDER) {
            moves.add(new Move(number, sender, command));
        }
    }

    List<Move> moves() {
        return moves;
    }
}
