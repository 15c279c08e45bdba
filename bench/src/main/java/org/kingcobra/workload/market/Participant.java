package org.kingcobra.workload.market;

import com.google.common.base.Throwables;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSet;
import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientMemory;
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.bft.ResultForgottenException;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.fusion.service.SignedReading;
import org.kingcobra.mac.EscrowId;
import org.kingcobra.mac.LedgerQueries.TotalSupply;
import org.kingcobra.mac.PaymentSlip;
import org.kingcobra.mac.Wallet;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.workload.ClientProgram;
import org.kingcobra.sim.workload.Setting;
import org.kingcobra.sim.workload.Size;

/**
 * Somebody who pays, trades, measures and judges, on two devices of which one runs at a time. The program crashes now and then, and
 * starts again with what its client classes have kept on that device, and nothing else.
 */
final class Participant extends ClientProgram {
    private static final int ONE_IN_CRASHES = 12;
    private static final int ATTEMPTS_MAX = 64;
    private static final int ROLES = 4;
    /** The cheat, two victims, and the first client, which all others need. */
    private static final int CLIENTS_WITH_A_CHEAT = 4;

    /** One kind of thing that people do, each through one of the client classes. */
    interface Activity {
        /** Does the next thing, if there is one to do now. */
        void go();
    }

    /** Makes the activities of a program that starts. Each step draws some of them. */
    interface Activities {
        ImmutableList<Activity> start(Place place, Client client, RandomStream random);
    }

    /** An exception at somebody who may be dishonest, and then gets answers that make no sense. */
    record Thrown(ClientId at, String what) {}

    /** What others have sent to one participant. It is kept over crashes. */
    record Mail(ArrayDeque<EscrowId> escrows, ArrayDeque<PaymentSlip> slips, ArrayDeque<SignedReading> readings) {
        Mail() {
            this(new ArrayDeque<>(), new ArrayDeque<>(), new ArrayDeque<>());
        }
    }

    /**
     * Who somebody is among the others. The first is mint, authority and owner of the channel.
     *
     * @param mail by receiver: people write to each other outside the group, too
     * @param chores what is needed once, and how often it was asked for
     * @param failures exceptions that client classes have thrown
     */
    record Place(
            int me,
            Setting setting,
            MarketClock calendar,
            Map<ClientId, Mail> mail,
            Map<String, Integer> chores,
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

        /** For a program that starts: whether an earlier one has done something. */
        boolean hasCrashed() {
            return !chores.isEmpty();
        }

        boolean isFounder() {
            return me == 0;
        }

        /** Anybody but oneself. */
        ClientId other(RandomStream random) {
            return all().get((me + 1 + random.below(all().size() - 1)) % all().size());
        }

        /** Asks for something that is needed once, and a few times more as long as it is refused or no answer has come. */
        void once(String what, Supplier<CompletableFuture<Boolean>> request) {
            int asked = chores.merge(what, 1, Integer::sum);
            if (asked <= ATTEMPTS_MAX && Integer.bitCount(asked) == 1) {
                expect(request.get().thenAccept(isDone -> chores.merge(what, isDone ? ATTEMPTS_MAX : 0, Integer::sum)));
            }
        }

        /** An answer may be a refusal, or be forgotten after a crowd came, and is never to be another exception. */
        void expect(CompletableFuture<?> answer) {
            var unused = answer.whenComplete((value, thrown) -> {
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

    private final Place place;
    private final RandomStream random;
    private final Activities program;
    private final ImmutableList<Device> devices = ImmutableList.of(new Device(), new Device());
    private ImmutableList<Activity> activities = ImmutableList.of();

    Participant(Place place, Size size, RandomStream random, Activities program) {
        super(place.group(), place.id(), size);
        this.place = place;
        this.random = random;
        this.program = program;
    }

    @Override
    protected boolean crashes() {
        boolean crashes = random.below(ONE_IN_CRASHES) == 0;
        if (crashes) {
            place.tally().count(ActivityCounts.Kind.CRASHES);
        }
        return crashes;
    }

    /** On either of two devices with one key. */
    @Override
    protected void start(Client client) {
        random.pick(devices).open(client);
        activities = program.start(place, client, random);
    }

    @Override
    @SuppressWarnings("IllegalCatch") // whatever a client class throws is to be told with what replays it
    protected void step() {
        try {
            for (int things = 1 + random.below(size.together()); things > 0; things--) {
                random.pick(activities).go();
            }
        } catch (RuntimeException thrown) {
            place.failures().add(new Thrown(place.id(), thrown.toString()));
        }
    }

    @Override
    protected RequestedOperation harmlessQuestion() {
        return RequestedOperation.of(new TotalSupply());
    }

    /** What one device of somebody keeps over a crash: what its client classes have written down. */
    static final class Device {
        private static final class Memory implements ClientMemory {
            private final List<ByteString> entries = new ArrayList<>();

            @Override
            public List<ByteString> read() {
                return List.copyOf(entries);
            }

            @Override
            public void append(ByteString entry) {
                entries.add(entry);
            }

            @Override
            public void replace(List<ByteString> others) {
                entries.clear();
                entries.addAll(others);
            }
        }

        private final Memory purse = new Memory();

        /** To be called before the client classes are made. */
        void open(Client client) {
            Wallet.open(client, purse);
        }
    }
}
