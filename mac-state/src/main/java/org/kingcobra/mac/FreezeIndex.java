package org.kingcobra.mac;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceCell;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.mac.LedgerQueries.FrozenAccount;

/**
 * Lists the frozen accounts of each asset.
 *
 * <p>A {@code ServiceIndex} would add to the cost of every payment. This index changes only with a freeze. Release 1 had none, so a
 * timer reads its accounts once. The first freeze or new account starts that timer.
 */
final class FreezeIndex {
    /** This many of the largest accounts fit the work limit of a timer or a query. */
    static final int ACCOUNTS_PER_STEP = 512;

    private enum Stage {
        NOT_STARTED,
        BUILDING,
        COMPLETE
    }

    private record ByAsset(String asset, ClientId holder) {}

    private record IndexFreezes(AccountKey first) {}

    private final ServiceMap<AccountKey, Account.Packed> accounts;
    private final ServiceMap<ByAsset, ClientId> freezers;
    private final ServiceCell<Stage> stage;

    FreezeIndex(Definition service, ServiceMap<AccountKey, Account.Packed> accounts) {
        this.accounts = accounts;
        Definition release2 = service.since(2);
        freezers = release2.map("freezes", ByAsset.class, ClientId.class);
        stage = release2.cell("freezes.stage", Stage.class, Stage.NOT_STARTED);
        release2.timer(IndexFreezes.class, this::build);
    }

    /** Starts to build the index, unless that has happened. It is complete at once in a ledger without accounts. */
    void start(Invocation call) {
        if (stage.get() == Stage.NOT_STARTED) {
            continueAt(accounts.first().map(Map.Entry::getKey), call);
        }
    }

    private void build(IndexFreezes step, Invocation call) {
        List<Map.Entry<AccountKey, Account.Packed>> some =
                accounts.from(step.first).entries().limit(ACCOUNTS_PER_STEP).toList();
        call.withoutQuota(() -> {
            some.stream()
                    .filter(account -> account.getValue().frozenBy().isPresent())
                    .forEach(account -> set(account.getKey(), account.getValue().frozenBy()));
            return Done.DONE;
        });
        continueAt(accounts.after(some.getLast().getKey()).first().map(Map.Entry::getKey), call);
    }

    private void continueAt(Optional<AccountKey> next, Invocation call) {
        Invocation own = call.advanced().withoutClient();
        own.advanced().withoutQuota(own.client(), () -> {
            stage.set(next.isPresent() ? Stage.BUILDING : Stage.COMPLETE);
            next.ifPresent(first -> own.afterRunningTime(Duration.ZERO, new IndexFreezes(first)));
            return Done.DONE;
        });
    }

    void set(AccountKey account, Optional<ClientId> freezer) {
        ByAsset key = new ByAsset(account.asset(), account.holder());
        freezer.ifPresentOrElse(actor -> freezers.put(key, actor), () -> freezers.remove(key));
    }

    List<FrozenAccount> page(String asset, Optional<ClientId> after) {
        return (stage.get() == Stage.COMPLETE ? indexed(asset, after) : searched(asset, after))
                .limit(LedgerQueries.PAGE_PAYMENTS)
                .toList();
    }

    private Stream<FrozenAccount> indexed(String asset, Optional<ClientId> after) {
        return after.map(last -> freezers.withPrefix(asset).after(new ByAsset(asset, last)))
                .orElseGet(() -> freezers.withPrefix(asset))
                .entries()
                .map(entry -> new FrozenAccount(entry.getKey().holder, entry.getValue()));
    }

    private Stream<FrozenAccount> searched(String asset, Optional<ClientId> after) {
        RefusedException.unless(
                accounts.size() <= ACCOUNTS_PER_STEP,
                CoreStatus.INDEX_NOT_READY,
                LedgerReason.FREEZES_NOT_INDEXED.with());
        return after.map(last -> accounts.after(new AccountKey(last, asset)).entries())
                .orElseGet(accounts::entries)
                .filter(account -> account.getKey().asset().equals(asset))
                .flatMap(account -> account.getValue().frozenBy().stream()
                        .map(actor -> new FrozenAccount(account.getKey().holder(), actor)));
    }
}
