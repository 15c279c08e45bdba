package org.kingcobra.bft.internal.storage.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage.FoundChunk;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage.FoundManifest;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage.Gone;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage.NewestCheckpoint;
import org.kingcobra.bft.model.Digest;

/**
 * A replica fetches from three donors, one of them faulty, over links that lose and reorder. It must end with a
 * certified state.
 */
class StateTransferProperties {
    private static final int TAKER = 3;
    private static final long END_MICROS = 20_000_000;
    private static final Snapshot OLD = Snapshots.of(8, "0000111122223333444455556666");
    private static final Snapshot NEW = Snapshots.of(16, "0000111188883333999955557777");

    private record Letter(int from, int to, TransferMessage message) {}

    private final List<StateTransfer> replicas = new ArrayList<>();
    private final List<Letter> onTheirWay = new ArrayList<>();
    private final List<TransferEffect.Install> installed = new ArrayList<>();
    private Random random = new Random(0);
    private int faulty;

    @Property(tries = 200)
    void oneFaultyDonorCostsTimeAndNothingElse(
            @ForAll long seed,
            @ForAll @IntRange(max = 2) int faultyId,
            @ForAll @IntRange(max = 60) int lossPercent,
            @ForAll boolean isAmnesiac) {
        begin(seed, faultyId);
        StateTransfer taker = replicas.get(TAKER);
        perform(TAKER, isAmnesiac ? taker.start(1) : taker.need(OLD.checkpoint(), 1));
        for (long now = 1; now < END_MICROS && installed.isEmpty(); now += 100) {
            if (random.nextInt(20) == 0) {
                replicas.get((faulty + 1) % 3).keep(NEW);
                replicas.get((faulty + 2) % 3).keep(NEW);
            }
            deliver(now, lossPercent);
            if (taker.nextWakeMicros() <= now) {
                perform(TAKER, taker.tick(now));
            }
        }
        assertEquals(1, installed.size(), "it came to no end");
        Snapshot taken = installed.get(0).state();
        assertEquals(taken.checkpoint().equals(OLD.checkpoint()) ? OLD : NEW, taken);
    }

    private void begin(long seed, int faultyId) {
        random = new Random(seed);
        faulty = faultyId;
        replicas.clear();
        onTheirWay.clear();
        installed.clear();
        for (int replicaId = 0; replicaId < 4; replicaId++) {
            replicas.add(new StateTransfer(Snapshots.MEMBERSHIP, replicaId, Snapshots.SETTINGS));
            if (replicaId != TAKER) {
                replicas.get(replicaId).keep(OLD);
            }
        }
    }

    private void deliver(long nowMicros, int lossPercent) {
        int count = Math.min(3, onTheirWay.size());
        for (int i = 0; i < count; i++) {
            Letter letter = onTheirWay.remove(random.nextInt(onTheirWay.size()));
            if (random.nextInt(100) >= lossPercent) {
                StateTransfer to = replicas.get(letter.to());
                perform(letter.to(), to.received(letter.from(), letter.message(), nowMicros));
            }
        }
    }

    private void perform(int replicaId, List<TransferEffect> effects) {
        for (TransferEffect effect : effects) {
            switch (effect) {
                case TransferEffect.ReportDamage(String what) -> throw new AssertionError(what);
                case TransferEffect.Send(int to, TransferMessage message) ->
                    onTheirWay.add(new Letter(replicaId, to, replicaId == faulty ? falsified(message) : message));
                case TransferEffect.Show show -> assertTrue(show.checkpoint().sequence() >= OLD.sequence());
                case TransferEffect.Install install -> installed.add(install);
                case TransferEffect.NothingNewer _ -> throw new AssertionError("there is a checkpoint");
                case TransferEffect.Suspect(int donor, String why) -> {
                    assertEquals(faulty, donor, why);
                    assertTrue(why.contains("sent"));
                }
            }
        }
    }

    /** Falsifies some of the messages. */
    private TransferMessage falsified(TransferMessage message) {
        if (random.nextInt(3) == 0) {
            return message;
        }
        boolean gives = message instanceof FoundManifest || message instanceof FoundChunk;
        if (gives && random.nextInt(4) == 0) {
            return new Gone(random.nextBoolean() ? OLD.sequence() : NEW.sequence());
        }
        if (message instanceof NewestCheckpoint) {
            return random.nextBoolean()
                    ? new NewestCheckpoint(Optional.empty())
                    : new NewestCheckpoint(Optional.of(Snapshots.certificate(0, 99, Digest.ZERO, 2)));
        }
        if (message instanceof FoundManifest found) {
            Manifest other = random.nextBoolean()
                    ? new Manifest(
                            ByteString.EMPTY,
                            found.manifest().pages(),
                            found.manifest().digests())
                    : new Manifest(found.manifest().summary(), 0, List.of());
            return new FoundManifest(found.sequence(), other);
        }
        return message instanceof FoundChunk found
                ? new FoundChunk(found.sequence(), found.index(), ByteString.copyFromUtf8("liar"))
                : message;
    }
}
