package org.kingcobra.workload;

import java.util.List;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.sim.check.Check;
import org.kingcobra.sim.check.Model;
import org.kingcobra.sim.check.Model.Order;
import org.kingcobra.sim.check.Violations;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.workload.Actor;
import org.kingcobra.sim.workload.Session;
import org.kingcobra.sim.workload.Setting;
import org.kingcobra.sim.workload.Workload;
import org.kingcobra.workload.ledger.ReferenceLedger;

/** Coins that are minted, paid by amount, merged, given away, given away twice, retired and reaped. The first client is the mint. */
public final class MoneyWorkload implements Workload {
    private static final long SUPPLY_CAP = 1_000_000_000_000L;

    @Override
    public String name() {
        return "money";
    }

    @Override
    public int lots() {
        return 2;
    }

    /** The reference ledger signs each command again. */
    @Override
    public boolean signsDocuments() {
        return true;
    }

    @Override
    public Session begin(Setting setting) {
        List<ClientId> clients = setting.clients();
        ClientId mint = clients.isEmpty() ? setting.genesis().replicas().get(0) : clients.get(0);
        return new Trade(mint, setting);
    }

    private static final class Trade implements Session {
        private final LedgerConfiguration configuration;
        private final Setting setting;
        private final ReferenceLedger model;

        Trade(ClientId mint, Setting setting) {
            this.configuration = LedgerConfiguration.defaults(mint, SUPPLY_CAP);
            this.setting = setting;
            this.model = new ReferenceLedger(configuration, setting.signers());
        }

        @Override
        public List<Mount> mounts() {
            return List.of(Ledger.mount(configuration));
        }

        @Override
        public Actor actor(int client, RandomStream random) {
            return new Trader(client, setting.clients(), setting.size(), random);
        }

        @Override
        public Model model() {
            return model;
        }

        @Override
        public List<Check> invariants(Violations findings, Order order) {
            return List.of(new MoneyInvariants(model, findings));
        }
    }
}
