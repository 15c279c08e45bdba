package org.kingcobra.cli.client;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Ascii;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.Asset;
import org.kingcobra.mac.EscrowId;
import org.kingcobra.mac.LedgerQueries.AssetBalance;
import org.kingcobra.mac.LedgerQueries.AssetsOf;
import org.kingcobra.mac.LedgerQueries.EscrowsOf;
import org.kingcobra.mac.LedgerQueries.ListAssets;
import org.kingcobra.mac.LedgerQueries.LookUpAsset;

/** The assets that text commands name. An asset keeps its name and its decimals for good, so each is read once. */
final class AssetLookup {
    /** Where people put an asset: alone, after "in" or "asset", or anywhere in capitals. */
    private static final Pattern MENTION =
            Pattern.compile("^[\\w:.-]+$|(?i:(?<=\\bin |asset[= ]))[\\w:.-]*\\w|\\b[A-Z]{3,}\\b");

    private final Client client;
    private final Map<String, Optional<Asset>> known =
            new ConcurrentHashMap<>(Map.of(Asset.FIRST, Optional.of(new Asset(Asset.FIRST, ClientId.AUTHORITY, 0, 1))));

    AssetLookup(Client client) {
        this.client = client;
    }

    /** Empty for an unknown asset, which a command then reports by itself. */
    Optional<Asset> find(String name) {
        Optional<Asset> asset = known.containsKey(name)
                ? known.get(name)
                : Interpreter.ask(client.submit(new LookUpAsset(name))).value();
        asset.ifPresent(_ -> known.put(name, asset));
        return asset;
    }

    /** No query finds an escrow by its id alone, so this tries a page of the client's own assets, and then a page of all. */
    Optional<Asset> ofEscrow(EscrowId id) {
        Stream<Asset> held = items(new AssetsOf(client.id(), Optional.empty())).map(AssetBalance::asset);
        EscrowsOf page = new EscrowsOf(id.issuer(), id.number() - 1);
        return Stream.concat(held, items(new ListAssets(Optional.empty())))
                .distinct()
                .filter(asset -> Interpreter.ask(client.submit(page.in(asset.name()))).value().stream()
                        .flatMap(found -> found.escrows().stream())
                        .anyMatch(escrow -> escrow.id().equals(id)))
                .findFirst();
    }

    private <T> Stream<T> items(Query<List<T>> query) {
        return Interpreter.ask(client.submit(query)).value().stream().flatMap(List::stream);
    }

    static String display(Asset asset, long amount) {
        return " display=" + SafeText.json(asset.format(amount));
    }

    /** Refuses the reference of a payment in the default asset, if its sender may have meant it to choose another asset. */
    void checkNamesNone(String reference) {
        boolean namesOne = reference.matches("in [A-Z]{3,}\\b.*")
                || MENTION.matcher(reference)
                        .results()
                        .flatMap(word -> Stream.of(word.group(), Ascii.toUpperCase(word.group())))
                        .distinct()
                        .anyMatch(
                                name -> !name.equals(Asset.FIRST) && find(name).isPresent());
        checkArgument(
                !namesOne,
                "the reference %s seems to name an asset: begin with 'in ASSET send' to pay in that asset, or with 'in coin send' to pay coin",
                SafeText.of(reference));
    }
}
