package org.kingcobra.workload.market;

import com.google.common.base.Throwables;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSet;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ResultForgottenException;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.court.CourtCommands.AcceptSplit;
import org.kingcobra.fusion.service.SignedReading;
import org.kingcobra.mac.EscrowId;
import org.kingcobra.mac.LedgerQueries.TotalSupply;
import org.kingcobra.mac.PaymentSlip;
import org.kingcobra.sim.internal.session.ClientProgram;
import org.kingcobra.sim.internal.session.Setting;
import org.kingcobra.sim.internal.session.Size;
import org.kingcobra.sim.random.RandomStream;

/**
 * A simulated user that pays, trades, measures and judges. It has two devices, of which one runs at a time. Its program
 * sometimes crashes, and restarts with only the {@link Outbox} of one device.
 */
final class Participant extends ClientProgram {
    private static final int ONE_IN_CRASHES = 12;
    private static final int ROLES = 4;
    /** The cheat, two victims, and the first client, which all others need. */
    private static final int CLIENTS_WITH_A_CHEAT = 4;

    /** Creates the activities of a starting program. Each step randomly selects some of them. */
    interface Activities {
        ImmutableList<Activity> start(Role role, Client client, RandomStream random);
    }

    /** An exception at a client that may be dishonest, and so may get unexpected answers. */
    record Thrown(ClientId at, String what) {}

    /** The messages that others have sent to one participant. They survive crashes. */
    record Mail(
            ArrayDeque<EscrowId> escrows,
            ArrayDeque<PaymentSlip> slips,
            ArrayDeque<SignedReading> readings,
            ArrayDeque<AcceptSplit> splits) {
        Mail() {
            this(new ArrayDeque<>(), new ArrayDeque<>(), new ArrayDeque<>(), new ArrayDeque<>());
        }
    }

    /**
     * A participant's role and shared state. The first participant is the mint, the authority and the owner of the
     * channel.
     *
     * @param mail the messages outside the group, by receiver
     * @param setupAttempts the one-time setup commands, with the number of attempts of each
     * @param failures exceptions that client classes have thrown
     */
    record Role(
            int me,
            Setting setting,
            MarketClock calendar,
            Map<ClientId, Mail> mail,
            Outbox outbox,
            Map<String, Integer> setupAttempts,
            List<Thrown> failures,
            ActivityCounts tally) {
        List<ClientId> all() {
            return setting.clients();
        }

        ClientId id() {
            return all().get(me);
        }

        /** The identity, for documents. */
        Identity signer() {
            return setting.signers().get(me);
        }

        Digest group() {
            return setting.genesis().groupId();
        }

        String asset() {
            return MarketSession.asset(setting);
        }

        boolean isCheat() {
            return cheats(setting).contains(id());
        }

        boolean isCheatingSeller() {
            return me % ROLES == 1;
        }

        /** A rival disputes all goods. */
        boolean isRival() {
            return me % ROLES == 2;
        }

        boolean isCorruptArbiter() {
            return me % ROLES == 0;
        }

        Mail mail(ClientId receiver) {
            return mail.computeIfAbsent(receiver, any -> new Mail());
        }

        /** Whether an earlier run of the program has already acted. */
        boolean hasCrashed() {
            return !setupAttempts.isEmpty();
        }

        boolean isFounder() {
            return me == 0;
        }

        /** Randomly selects another participant. */
        ClientId other(RandomStream random) {
            return all().get((me + 1 + random.below(all().size() - 1)) % all().size());
        }

        /**
         * An answer may be a refusal, or may have been evicted after many other clients. Any other exception is a
         * failure.
         */
        void expect(CompletableFuture<?> answer) {
            var _ = answer.whenComplete((value, thrown) -> {
                if (thrown != null && !(Throwables.getRootCause(thrown) instanceof ResultForgottenException)) {
                    failures.add(new Thrown(id(), thrown.toString()));
                }
            });
        }
    }

    /** The last client, in half of the larger groups. It cheats with slips and with readings, and is honest in all else. */
    static ImmutableSet<ClientId> cheats(Setting setting) {
        int clients = setting.clients().size();
        boolean isOne = clients >= CLIENTS_WITH_A_CHEAT
                && (setting.genesis().groupId().bytes().byteAt(1) & 1) == 0;
        return isOne ? ImmutableSet.of(setting.clients().get(clients - 1)) : ImmutableSet.of();
    }

    private final Role role;
    private final RandomStream random;
    private final Activities program;
    private ImmutableList<Activity> activities = ImmutableList.of();

    Participant(Role role, Size size, RandomStream random, Activities program) {
        super(role.group(), role.id(), size);
        this.role = role;
        this.random = random;
        this.program = program;
    }

    @Override
    protected boolean crashes() {
        boolean crashes = random.below(ONE_IN_CRASHES) == 0;
        if (crashes) {
            role.tally().count(ActivityCounts.Kind.CRASHES);
        }
        return crashes;
    }

    /** On either of two devices with one key. */
    @Override
    protected void start(Client client) {
        role.outbox().startOnAnyDevice(random);
        activities = program.start(role, client, random);
    }

    @Override
    @SuppressWarnings("IllegalCatch") // any exception of a client class is reported with its replay string
    protected void step() {
        try {
            for (int things = 1 + random.below(size.together()); things > 0; things--) {
                random.pick(activities).go();
            }
        } catch (RuntimeException thrown) {
            failed(thrown);
        }
    }

    @Override
    protected void failed(RuntimeException thrown) {
        role.failures().add(new Thrown(role.id(), thrown.toString()));
    }

    @Override
    protected RequestedOperation harmlessQuestion() {
        return RequestedOperation.of(new TotalSupply());
    }
}
