package org.kingcobra.workload.ledger;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.kingcobra.bft.NamedRequest;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.mac.LedgerQueries.TrailOf;
import org.kingcobra.mac.Supply;
import org.kingcobra.mac.wire.LedgerCommand;
import org.kingcobra.sim.check.Model;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.report.SimReport;
import org.kingcobra.workload.consortium.SingleExecutorGroup;

/**
 * Predicts the replies and the state of a replicated ledger with the models of this package.
 *
 * <p>The models follow the coins that the ledger has chosen for a command, but a batch does not show which hops belong
 * to which command. So this class repeats each ordered command on a second ledger, in a batch of its own, where the
 * {@link LedgerOracle} checks it. It stops at the first violation there.
 */
public final class ReferenceLedger implements Model {
    private static final long AMPLE_BYTES = 1L << 30;

    private final SingleExecutorGroup group;
    private final LedgerOracle oracle;
    private final ImmutableMap<ClientId, Identity> holders;

    /** Signs for the keys that a faulty client invents. Like them, it never receives a coin. */
    private final Identity stranger;

    private Optional<Violation> violation = Optional.empty();
    private long sequence;

    /** Begins without coins. The holders are the mint and all senders that may receive coins. */
    public ReferenceLedger(LedgerConfiguration configuration, List<Identity> holders) {
        LedgerSetup setup = new LedgerSetup(configuration, List.of(), AMPLE_BYTES, AMPLE_BYTES);
        this.holders = Maps.uniqueIndex(holders, Identity::id);
        group = new SingleExecutorGroup(setup.parties(), setup.mounts(), thrown -> false);
        oracle = new LedgerOracle(setup, group, new SimReport.Marks());
        stranger = group.newKey();
    }

    @Override
    public Optional<Reply> apply(int service, Ordered command) {
        sequence = command.sequence();
        Identity key = holders.getOrDefault(command.client(), stranger);
        List<Reply> reply = new ArrayList<>();
        run(() -> repeat(key, service, command.payload()).ifPresent(reply::add));
        return reply.stream().findFirst();
    }

    private Optional<Reply> repeat(Identity key, int service, ByteString payload) {
        if (service == NamedRequest.TAG) {
            return oracle.decode(payload)
                    .filter(request -> !(request instanceof TrailOf)) // A trail names the group's own batches.
                    .map(request -> oracle.send(key, request));
        }
        try {
            return Optional.of(oracle.transfer(key, LedgerCommand.parseFrom(payload)));
        } catch (InvalidProtocolBufferException e) {
            return Optional.of(oracle.sendMalformed(key, payload));
        }
    }

    @Override
    public void onTime(long agreedTimeMicros) {
        run(() -> oracle.advance(agreedTimeMicros - oracle.coins.nowMicros()));
    }

    private void run(Runnable step) {
        violation = violation.or(() -> group.violationIn(step));
    }

    /** The first difference between the second ledger and the models. After one, the predictions are out of date. */
    public Optional<Violation> violation() {
        return violation;
    }

    /** The group's batch of the last command. */
    public long sequence() {
        return sequence;
    }

    public Supply supply() {
        return oracle.coins.supply();
    }

    public long hopCount() {
        return oracle.coins.hops.size();
    }

    /** The holder of each coin, by serial number. A retired or exchanged coin has none. */
    public Map<Long, Optional<ClientId>> owners() {
        return Maps.transformValues(oracle.coins.pieces, coin -> coin.state().holder());
    }

    /** The balance of each key that has ever held a coin. */
    public Map<ClientId, Long> balances() {
        return Maps.toMap(oracle.coins.participants, oracle.coins::balance);
    }
}
