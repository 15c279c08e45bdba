package org.kingcobra.workload.ledger;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.Asset;
import org.kingcobra.mac.LedgerCommands.ChangeAsset;
import org.kingcobra.mac.LedgerCommands.DefineAsset;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.mac.LedgerQueries;
import org.kingcobra.mac.LedgerQueries.GrantsOf;
import org.kingcobra.mac.LedgerQueries.ListAssets;
import org.kingcobra.mac.LedgerStatus;
import org.kingcobra.mac.Money;

/** The assets, their issuers, and the cashier's grants. */
final class ModelAssets {
    final TreeMap<String, Asset> defined = new TreeMap<>();

    private final LedgerSetup setup;
    private final Set<String> granted = new TreeSet<>();

    ModelAssets(LedgerSetup setup) {
        this.setup = setup;
        LedgerConfiguration first = setup.configuration();
        defined.put(Asset.FIRST, new Asset(Asset.FIRST, first.mint(), 0, first.supplyCap()));
        if (first.grants().contains(Cashier.TAG)) {
            granted.add(Asset.FIRST);
        }
    }

    Asset require(String name, LedgerStep step) {
        return step.requirePresent(defined.get(name), LedgerStatus.ASSET_UNKNOWN);
    }

    boolean isIssuer(ClientId key, String name) {
        return Optional.ofNullable(defined.get(name))
                .filter(asset -> asset.issuer().equals(key))
                .isPresent();
    }

    /** A request has the issuer's rights if the issuer has sent it, or is the service that has passed it on. */
    boolean isOfIssuer(String name, LedgerStep step) {
        return (isIssuer(step.client, name) && !step.ledger.isRevoked(step.client))
                || (step.isOfService && isIssuer(Cashier.ACCOUNT, name));
    }

    /** A service needs no grant in its own asset. */
    boolean isOfGrantee(String name, LedgerStep step) {
        return step.isOfService && (granted.contains(name) || isIssuer(Cashier.ACCOUNT, name));
    }

    Done define(DefineAsset define, LedgerStep step) {
        step.require(!defined.containsKey(define.name()), LedgerStatus.ASSET_EXISTS);
        step.takesStorage(setup);
        return store(
                new Asset(
                        define.name(),
                        define.issuer(),
                        define.decimals().orElse(0),
                        define.cap().orElse(Long.MAX_VALUE)),
                step);
    }

    /** No quota refuses it, because it replaces a stolen key. */
    Done change(ChangeAsset change, LedgerStep step) {
        Asset old = require(change.name(), step);
        step.require(change.cap().isEmpty() || !old.name().equals(Asset.FIRST), CoreStatus.MALFORMED_COMMAND);
        return store(
                new Asset(
                        old.name(),
                        change.issuer().orElse(old.issuer()),
                        old.decimals(),
                        change.cap().orElse(old.cap())),
                step);
    }

    private Done store(Asset asset, LedgerStep step) {
        String party = step.ledger.state().configuration().parties().get(step.client);
        step.require(
                step.client.equals(setup.configuration().mint()) || (party != null && isOwn(asset, party, step)),
                LedgerStatus.NOT_THE_MINT);
        if (!asset.issuer().equals(ClientId.AUTHORITY)) {
            step.requireKnown(asset.issuer());
        }
        step.accept();
        defined.put(asset.name(), asset);
        return Done.DONE;
    }

    /** A party names its own clients or a service as the issuer, and keeps its rights while the issuer is its client. */
    private boolean isOwn(Asset asset, String party, LedgerStep step) {
        Predicate<ClientId> isClient = key -> step.ledger.partyOf(key).equals(Optional.of(party));
        Asset old = defined.get(asset.name());
        return asset.name().startsWith(party + ":")
                && (old == null || isClient.test(old.issuer()))
                && (isClient.test(asset.issuer())
                        || (asset.issuer().isKeyless() && !asset.issuer().equals(ClientId.AUTHORITY)));
    }

    /** No quota refuses the withdrawal of a grant. */
    Done grant(Money.Grant grant, LedgerStep step) {
        String name = grant.assetName();
        step.require(isOfIssuer(name, step), LedgerStatus.NOT_THE_MINT);
        if (grant.isGranted() && !granted.contains(name)) {
            step.takesStorage(setup);
        }
        step.accept();
        if (grant.isGranted()) {
            granted.add(name);
        } else {
            granted.remove(name);
        }
        return Done.DONE;
    }

    List<Asset> page(ListAssets query) {
        return defined.tailMap(query.after().orElse(""), false).values().stream()
                .limit(LedgerQueries.PAGE_PAYMENTS)
                .toList();
    }

    /** The issuer, a service and the single owner read an asset's freezes and grants. The parties do if they issue it together. */
    String requireAuditor(Asset.Named<?> query, LedgerStep step) {
        Asset asset = require(query.assetName(), step);
        ModelReader.Role role = step.reader.role();
        step.require(
                step.isOfService
                        || isIssuer(step.client, asset.name())
                        || role == ModelReader.Role.OWNER
                        || (role == ModelReader.Role.PARTY && asset.issuer().equals(ClientId.AUTHORITY)),
                CoreStatus.NOT_A_READER);
        return asset.name();
    }

    List<Integer> grants(GrantsOf query, LedgerStep step) {
        return granted.contains(requireAuditor(query, step)) && query.after().orElse(0) < Cashier.TAG
                ? List.of(Cashier.TAG)
                : List.of();
    }
}
