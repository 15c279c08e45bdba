package org.kingcobra.workload.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.court.testing.SimulatedArbiters;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.mac.LedgerQueries.Balance;
import org.kingcobra.mac.LedgerQueries.BalancesOf;
import org.kingcobra.sim.service.ServiceSim;
import org.kingcobra.sim.service.ServiceView;

/** The change of each account's free balance since the set-up, in which each client gets {@link #FUNDS}. */
record Books(Map<ClientId, Long> gains) {
    static final long FUNDS = 100_000;

    static Mount ledger() {
        return Ledger.mount(LedgerConfiguration.defaults(ServiceSim.operator().id(), 1_000 * FUNDS));
    }

    static MintAmount funding(ClientId client) {
        return new MintAmount(FUNDS, client);
    }

    /** The court is free, so only the service moves money. */
    static SimulatedArbiters arbiters() {
        return SimulatedArbiters.of(7).withFaulty(2).withRules(rules -> rules.withFeePerSeat(0));
    }

    static Books of(ServiceView group, List<ClientId> unfunded) {
        List<ClientId> accounts = new ArrayList<>(group.clients());
        accounts.addAll(unfunded);
        List<Balance> balances = group.ask(new BalancesOf(accounts));
        Map<ClientId, Long> gains = new TreeMap<>();
        for (int i = 0; i < accounts.size(); i++) {
            ClientId account = accounts.get(i);
            gains.put(account, balances.get(i).value() - (unfunded.contains(account) ? 0 : FUNDS));
        }
        return new Books(gains);
    }

    static Books of(List<Client> clients) {
        Map<ClientId, Long> gains = new TreeMap<>();
        for (Client client : clients) {
            Balance balance = client.call(new BalancesOf(List.of(client.id()))).getFirst();
            gains.put(client.id(), balance.value() - FUNDS);
        }
        return new Books(gains);
    }

    void assertGains(Map<ClientId, Long> expected) {
        gains.forEach((account, gain) ->
                assertEquals(expected.getOrDefault(account, 0L), gain, () -> "the gain of " + account));
    }
}
