package org.kingcobra.workload.market;

import com.google.common.collect.ImmutableList;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.kingcobra.arbiter.ArbiterRules;
import org.kingcobra.arbiter.ArbiterRules.Fines;
import org.kingcobra.arbiter.ArbiterRules.Windows;
import org.kingcobra.arbiter.ArbiterService;
import org.kingcobra.arbiter.tally.PanelSize;
import org.kingcobra.arbiter.tally.Standards;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.fusion.service.FusionService;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.request.RequestService;
import org.kingcobra.sim.check.Check;
import org.kingcobra.sim.check.Model;
import org.kingcobra.sim.check.Model.Order;
import org.kingcobra.sim.check.Violations;
import org.kingcobra.sim.kernel.RandomStream;
import org.kingcobra.sim.workload.Actor;
import org.kingcobra.sim.workload.Session;
import org.kingcobra.sim.workload.Setting;
import org.kingcobra.sim.workload.Size;
import org.kingcobra.sim.workload.Workload;
import org.kingcobra.workload.market.Participant.Mail;
import org.kingcobra.workload.market.Participant.Place;
import org.kingcobra.workload.market.Participant.Thrown;

/**
 * All services of the library in one group: payments, escrows, requests, queues, topics, sensors and cases. All use the
 * shipped client classes, on several devices that crash now and then. In some groups one cheats. Clocks run faster than the network, so that deadlines pass.
 */
public final class MarketWorkload implements Workload {
    /** Two parties and one who judges them. */
    private static final int CLIENTS_LEAST = 3;
    /** So many find four arbiters who are no party. */
    private static final int CLIENTS_FOR_A_PANEL_OF_FOUR = 6;

    private static final long SUPPLY_CAP = 1_000_000;
    private static final Fines FINES = new Fines(10, 5, 3);

    private final Size size;
    private final ActivityCounts tally;

    public MarketWorkload() {
        this(Size.USUAL, new ActivityCounts());
    }

    /** @param tally counts what happens in all runs of this workload, and in those of other size that are made from it */
    MarketWorkload(Size size, ActivityCounts tally) {
        this.size = size;
        this.tally = tally;
    }

    @Override
    public String name() {
        return "market";
    }

    @Override
    public Size size() {
        return size;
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
    public Workload sized(Size other) {
        int clients = other.clients() == 0 ? 0 : Math.max(CLIENTS_LEAST, other.clients());
        return new MarketWorkload(new Size(clients, other.operations(), other.together()), tally);
    }

    @Override
    public Session begin(Setting setting) {
        return new Fair(setting, size, tally);
    }

    private static final class Fair implements Session {
        private final Setting setting;
        private final Size size;
        private final Calendar calendar;
        private final ArbiterRules rules;
        private final ActivityCounts tally;
        private final MarketBook book;
        private final Map<ClientId, Mail> mail = new TreeMap<>();
        private final List<Thrown> failures = new ArrayList<>();

        Fair(Setting setting, Size size, ActivityCounts tally) {
            this.setting = setting;
            this.size = size;
            this.tally = tally;
            this.book = new MarketBook(tally);
            this.calendar = new Calendar(setting);
            this.rules = rules();
        }

        private ClientId authority() {
            return setting.clients().isEmpty()
                    ? setting.genesis().replicas().get(0)
                    : setting.clients().get(0);
        }

        /** A stage ends at one of the next readings of the clocks. */
        private ArbiterRules rules() {
            long reading = calendar.readingMicros();
            PanelSize panel = new PanelSize(setting.clients().size() < CLIENTS_FOR_A_PANEL_OF_FOUR ? 0 : 1);
            return new ArbiterRules(
                    authority(),
                    Standards.usual(panel),
                    new Windows(reading, 4 * reading, 4 * reading, reading),
                    FINES,
                    4);
        }

        @Override
        public List<Mount> mounts() {
            return ImmutableList.of(
                    Ledger.mount(LedgerConfiguration.usual(authority(), SUPPLY_CAP)),
                    FusionService.MOUNT,
                    RequestService.mount(authority()),
                    ArbiterService.mount(rules, setting.genesis()));
        }

        @Override
        public long epochMicros(long passedMicros) {
            return calendar.epochMicros(passedMicros);
        }

        @Override
        public Actor actor(int client, RandomStream random) {
            Place place = new Place(client, setting, calendar, mail, new TreeMap<>(), failures, tally);
            return new Participant(place, size, random);
        }

        @Override
        public Model model() {
            return book;
        }

        @Override
        public List<Check> invariants(Violations findings, Order order) {
            MarketInvariants.Known known =
                    new MarketInvariants.Known(book, rules, failures, Participant.cheats(setting), tally);
            return List.of(new MarketInvariants(known, order, findings));
        }
    }
}
