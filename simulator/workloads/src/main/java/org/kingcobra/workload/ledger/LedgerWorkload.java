package org.kingcobra.workload.ledger;

import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.sim.internal.event.Check;
import org.kingcobra.sim.internal.event.Model;
import org.kingcobra.sim.internal.event.Model.Order;
import org.kingcobra.sim.internal.event.Violations;
import org.kingcobra.sim.internal.session.Actor;
import org.kingcobra.sim.internal.session.Session;
import org.kingcobra.sim.internal.session.Setting;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.workload.Workload;

/** The ledger, with any request from any key, the worst coins and small limits. A model judges each answer and event. */
public final class LedgerWorkload implements Workload {
    @Override
    public String name() {
        return "ledger";
    }

    @Override
    public int lots() {
        return 2;
    }

    @Override
    public boolean needsTime() {
        return true;
    }

    @Override
    public boolean signsDocuments() {
        return true;
    }

    @Override
    public Optional<Authority> authority(List<ClientId> clients, RandomStream random) {
        return LedgerGovernors.authority(clients, random);
    }

    @Override
    public Session begin(Setting setting) {
        return begin(setting, new LedgerModel(LedgerSetup.of(setting)));
    }

    static Session begin(Setting setting, LedgerModel model) {
        LedgerSetup setup = model.setup;
        LedgerGovernors governors = new LedgerGovernors(setting, model);
        LedgerRequestGenerator requests = new LedgerRequestGenerator(setting, setup, model);
        return new Session() {
            @Override
            public List<Mount> mounts() {
                return setup.mounts();
            }

            @Override
            public Actor actor(int client, RandomStream random) {
                return governors.actor(client, random, requests);
            }

            @Override
            public Model model() {
                return new CostlyCommands();
            }

            @Override
            public List<Check> invariants(Violations findings, Order order) {
                return List.of(new LedgerCheck(setting, mounts(), model, findings));
            }
        };
    }

    /** Leaves the replies to {@link LedgerCheck}. */
    private static final class CostlyCommands implements Model {
        @Override
        public Optional<Reply> apply(int service, Ordered command) {
            return Optional.empty();
        }

        @Override
        public boolean exhaustsBatches() {
            return true;
        }
    }
}
