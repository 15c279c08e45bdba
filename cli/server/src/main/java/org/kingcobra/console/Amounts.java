package org.kingcobra.console;

import java.math.BigDecimal;
import java.util.HashMap;
import java.util.Map;
import org.kingcobra.bft.Client;
import org.kingcobra.console.ConsoleSnapshot.CourtState;
import org.kingcobra.mac.Asset;
import org.kingcobra.mac.LedgerQueries.LookUpAsset;

/** Writes amounts with their asset's decimals and name. A group of one asset shows bare numbers. */
record Amounts(Map<String, Asset> known, boolean hasSeveral) {
    static Amounts of(ConsoleSnapshot snapshot) {
        Map<String, Asset> known = new HashMap<>();
        snapshot.health().assets().forEach(each -> known.put(each.asset().name(), each.asset()));
        snapshot.court().map(CourtState::asset).ifPresent(asset -> known.put(asset.name(), asset));
        return new Amounts(known, known.keySet().stream().anyMatch(name -> !name.equals(Asset.FIRST)));
    }

    /** Asks the group for an asset that the snapshot does not list. */
    Amounts including(Client client, String name) {
        if (name.equals(Asset.FIRST) || known.containsKey(name)) {
            return this;
        }
        Map<String, Asset> more = new HashMap<>(known);
        Lookups.find(client, new LookUpAsset(name)).ifPresent(asset -> more.put(name, asset));
        return new Amounts(more, true);
    }

    String text(long value, String name) {
        if (name.equals(Asset.FIRST)) {
            return Html.number(value) + (hasSeveral ? " " + name : "");
        }
        Asset asset = known.get(name);
        return asset == null ? Html.number(value) + " units of " + name : text(value, asset);
    }

    static String text(long value, Asset asset) {
        return Html.number(BigDecimal.valueOf(value, asset.decimals())) + " " + asset.name();
    }
}
