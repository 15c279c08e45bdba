package org.kingcobra.workload.samples;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.bft.testing.SimulatedParticipants;

/** Two workers that poll {@link Transcripts}, take its jobs, and finish most of them. */
final class SimulatedTypists implements SimulatedParticipants {
    private static final List<String> NAMES = List.of("typist 0", "typist 1");
    private static final int JOBS_PER_TURN = 3;

    static final List<ClientId> KEYS =
            NAMES.stream().map(name -> ServiceHarness.identity(name).id()).toList();

    @Override
    public List<Mount> mounts() {
        return List.of();
    }

    @Override
    public List<String> keyNames() {
        return NAMES;
    }

    @Override
    public Optional<Instant> act(Turn turn) {
        ClientId idle = KEYS.get(turn.below(KEYS.size()));
        boolean abandons = turn.below(5) == 0;
        int silentMinutes = turn.below(3);
        List<Transcripts.Job> work = turn.ask(new Transcripts.ListWork()).orThrow().stream()
                .filter(job -> !(job.state() instanceof Transcripts.Typing typing) || KEYS.contains(typing.typist()))
                .limit(JOBS_PER_TURN)
                .toList();
        for (Transcripts.Job job : work) {
            if (!(job.state() instanceof Transcripts.Typing typing)) {
                turn.send(idle, new Transcripts.TakeJob(job.id()));
            } else if (abandons) {
                turn.send(typing.typist(), new Transcripts.AbandonJob(job.id()));
            } else {
                int minutes = Math.max(1, job.order().minutes() - silentMinutes);
                turn.send(typing.typist(), new Transcripts.FinishJob(job.id(), minutes));
            }
        }
        return Optional.empty();
    }
}
