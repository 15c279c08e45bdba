package org.kingcobra.mac;

import static com.google.common.base.Preconditions.checkArgument;

import java.math.BigDecimal;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apiguardian.api.API;
import org.kingcobra.bft.model.ClientId;

/**
 * A kind of value on the ledger, such as euros, certificates or shares. Each coin belongs to one asset for life. Accounts, supplies,
 * statements and grants are separate for each asset. Every client may read this record, and the asset's {@link Supply}.
 *
 * @param name up to 32 ASCII letters, digits and {@code _.-}, beginning with a letter or digit. A party's own asset has the party's
 *     name and a colon before that, as in {@code acme:rice}
 * @param issuer the client or {@linkplain Money#account(int) service account} that mints, freezes and reads the asset, or
 *     {@link ClientId#AUTHORITY} if that takes a vote
 * @param decimals 0 to 18. It only says how to display an amount, which is always a whole number
 * @param cap the most value that may exist at a time, from 1. Retired coins do not count
 */
@API(status = API.Status.STABLE)
public record Asset(String name, ClientId issuer, int decimals, long cap) {
    /** The asset that every ledger has, and that a request means if it names none. */
    public static final String FIRST = "coin";

    /**
     * Stands for all assets in a lookup by number: {@link LedgerQueries.PaymentOf}, {@link LedgerQueries.HoldersOf} and
     * {@link LedgerQueries.TrailOf}. The reader must then check the asset in the answer.
     */
    @API(status = API.Status.EXPERIMENTAL)
    public static final String ANY = "*";

    private static final int DECIMALS_MAX = 18;
    private static final Pattern NAME = Pattern.compile("([a-z][a-z0-9-]{0,31}:)?[A-Za-z0-9][\\w.-]{0,31}");

    /**
     * A request that concerns one asset. An unknown asset is refused as {@code ASSET_UNKNOWN}.
     *
     * @param <T> the request's own type
     */
    public interface Named<T> {
        /**
         * Returns the asset as the request has it.
         *
         * @return its name; empty for {@link #FIRST}
         */
        Optional<String> asset();

        /**
         * Returns the same request for another asset.
         *
         * @param name that asset's name
         * @return a changed copy
         */
        T in(String name);

        /**
         * Returns the asset that the request means.
         *
         * @return its name
         */
        default String assetName() {
            return asset().orElse(FIRST);
        }
    }

    /**
     * Checks the values.
     *
     * @param name the asset's name
     * @param issuer its issuer
     * @param decimals its decimal places
     * @param cap its supply cap
     * @throws IllegalArgumentException if the name is malformed, or a number is out of range
     */
    public Asset {
        checkName(name);
        checkArgument(decimals >= 0 && decimals <= DECIMALS_MAX, "expected 0 to %s decimals", DECIMALS_MAX);
        checkArgument(cap >= 1, "expected a supply cap of at least 1, got %s", cap);
    }

    /** Whether a reader that has named an asset, or {@link #ANY}, wants something of the given asset. */
    static boolean selects(String named, String asset) {
        return named.equals(ANY) || named.equals(asset);
    }

    static void checkName(String name) {
        checkArgument(NAME.matcher(name).matches(), "expected an asset's name, such as EUR or acme:rice");
    }

    /**
     * Writes an amount for a person.
     *
     * @param amount a whole number of the asset's smallest unit
     * @return a text such as {@code 12.50 EUR}
     */
    public String format(long amount) {
        return BigDecimal.valueOf(amount, decimals).toPlainString() + " " + name;
    }
}
