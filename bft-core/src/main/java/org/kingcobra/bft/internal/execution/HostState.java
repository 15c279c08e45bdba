package org.kingcobra.bft.internal.execution;

import static com.google.common.base.Preconditions.checkArgument;

import org.kingcobra.bft.internal.wire.AgreedTimeState;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.GroupSize;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.bft.state.Journal;
import org.kingcobra.bft.state.ReplicatedCell;
import org.kingcobra.bft.state.StateSpace;

/** The host's own replicated state: agreed time, memberships, numbers of events, clients' windows. */
final class HostState {
    static final String NAME = "host";

    final StateSpace space;
    final ReplicatedCell<AgreedTime> time;
    final EventNumbers events;
    final ReplicatedCell<Memberships> memberships;
    final ClientWindows clients;

    HostState(Genesis genesis, Journal journal, HostRules rules) {
        space = new StateSpace(NAME, journal);
        time = space.cell("agreed-time", agreedTime(genesis.size()), AgreedTime.none(genesis.size()));
        int seats = genesis.size().n();
        memberships = space.cell("memberships", Memberships.codec(seats), Memberships.first(seats));
        events = new EventNumbers(space);
        clients = space.add("clients", new ClientWindows(genesis.replicas(), rules));
    }

    private static Codec<AgreedTime> agreedTime(GroupSize size) {
        return Codec.message(
                AgreedTimeState.parser(),
                time -> AgreedTimeState.newBuilder()
                        .addAllLatestMicros(time.latestMicros())
                        .setNowMicros(time.nowMicros())
                        .build(),
                state -> {
                    int seats = state.getLatestMicrosCount();
                    checkArgument(seats == size.n(), "expected readings of %s replicas, got %s", size.n(), seats);
                    return new AgreedTime(state.getLatestMicrosList(), state.getNowMicros());
                });
    }
}
