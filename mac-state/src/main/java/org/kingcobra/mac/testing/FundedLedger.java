package org.kingcobra.mac.testing;

import static com.google.common.base.Preconditions.checkArgument;
import static org.kingcobra.bft.testing.ConsortiumSetup.OPERATOR;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apiguardian.api.API;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.testing.ConsortiumSetup;
import org.kingcobra.mac.Asset;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands.ChangeAsset;
import org.kingcobra.mac.LedgerCommands.DefineAsset;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.mac.Money;

/**
 * Adds the ledger to a {@link ConsortiumSetup}, and gives money to each client. The operator administers the ledger, and issues the
 * first asset, {@code coin}. No asset has a supply cap.
 *
 * <pre>{@code
 * ConsortiumSetup.ofParties("acme", "bolt", "cedar", "delta")
 *         .withClient("bank", "acme")
 *         .with(FundedLedger.giving(1_000).withAsset("EUR", "bank", 2, 50_000));
 * }</pre>
 *
 * <p>This class is immutable and thread-safe.
 */
@API(status = API.Status.STABLE)
public final class FundedLedger implements ConsortiumSetup.Part {
    private record Issue(String name, String issuer, int decimals, long amountEach) {}

    private final long coinsEach;
    private final List<Issue> assets;
    private final List<Integer> grants;

    private FundedLedger(long coinsEach, List<Issue> assets, List<Integer> grants) {
        this.coinsEach = coinsEach;
        this.assets = assets;
        this.grants = grants;
    }

    /**
     * Creates a ledger with the first asset alone.
     *
     * @param coinsEach the coins of each client at the start; may be 0
     * @return the part to pass to {@link ConsortiumSetup#with(ConsortiumSetup.Part)}
     * @throws IllegalArgumentException if the amount is negative
     */
    public static FundedLedger giving(long coinsEach) {
        return new FundedLedger(checked(coinsEach), List.of(), List.of());
    }

    private static long checked(long amount) {
        checkArgument(amount >= 0, "expected an amount of at least 0, got %s", amount);
        return amount;
    }

    /**
     * Adds an asset.
     *
     * @param name its name, such as {@code EUR}
     * @param issuer the name of the client or party that issues it. The description must have that name before it gets this ledger
     * @param decimals its decimal places
     * @param amountEach the balance of each client at the start, in the smallest unit; may be 0
     * @return a changed copy
     * @throws IllegalArgumentException if the name or a number is invalid
     */
    public FundedLedger withAsset(String name, String issuer, int decimals, long amountEach) {
        var _ = new Asset(name, ClientId.AUTHORITY, decimals, 1);
        Issue added = new Issue(name, issuer, decimals, checked(amountEach));
        return new FundedLedger(
                coinsEach, Stream.concat(assets.stream(), Stream.of(added)).toList(), grants);
    }

    /**
     * Gives a service a {@linkplain Money.Grant grant} in all assets. The market needs one.
     *
     * @param serviceTag the tag of the service, such as {@code MarketService.TAG}
     * @return a changed copy
     */
    public FundedLedger withGrant(int serviceTag) {
        return new FundedLedger(
                coinsEach,
                assets,
                Stream.concat(grants.stream(), Stream.of(serviceTag)).toList());
    }

    @Override
    public ConsortiumSetup addTo(ConsortiumSetup setup) {
        LedgerConfiguration ledger = LedgerConfiguration.defaults(setup.id(OPERATOR), Long.MAX_VALUE);
        for (int tag : grants) {
            ledger = ledger.withGrant(tag);
        }
        ConsortiumSetup funded = setup.with(Ledger.mount(ledger));
        if (coinsEach > 0) {
            funded = funded.setUpEachClient(client -> new MintAmount(coinsEach, client));
        }
        for (Issue asset : assets) {
            funded = issue(asset, funded);
        }
        return funded;
    }

    /** A client sends no set-up commands, so the operator prepares the asset, and then hands it over. */
    private ConsortiumSetup issue(Issue asset, ConsortiumSetup setup) {
        ConsortiumSetup issued = setup.setUp(
                new DefineAsset(asset.name(), setup.id(OPERATOR), Optional.of(asset.decimals()), Optional.empty()));
        for (int tag : grants) {
            issued = issued.setUp(new Money.Grant(tag, true).in(asset.name()));
        }
        if (asset.amountEach() > 0) {
            issued = issued.setUpEachClient(client -> new MintAmount(asset.amountEach(), client).in(asset.name()));
        }
        return issued.setUp(new ChangeAsset(asset.name(), Optional.of(setup.id(asset.issuer())), Optional.empty()));
    }
}
