package org.kingcobra.bft.internal.schema;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableMap;
import java.util.Currency;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.kingcobra.bft.internal.text.SafeText;

/**
 * The ISO 4217 currencies that a record may hold. Updates of the JDK add currencies, so one replica could accept a command
 * that another refuses. This fixed list decides instead. It is part of the format: a change alters signed results.
 */
public final class Currencies {
    /** Each line begins with the fraction digits of its currencies. */
    private static final ImmutableMap<String, Integer> FRACTION_DIGITS = parse("""
            -1 XAG XAU XBA XBB XBC XBD XDR XFO XFU XPD XPT XSU XTS XUA XXX
            0 ADP BEF BIF BYB BYR CLP DJF ESP GNF GRD ISK ITL JPY KMF KRW LUF MGF PTE PYG ROL RWF TPE TRL UGX UYI
            0 VND VUV XAF XOF XPF
            2 AED AFA AFN ALL AMD ANG AOA ARS ATS AUD AWG AYM AZM AZN BAM BBD BDT BGL BGN BMD BND BOB BOV BRL BSD
            2 BTN BWP BYN BZD CAD CDF CHE CHF CHW CNY COP COU CRC CSD CUC CUP CVE CYP CZK DEM DKK DOP DZD EEK EGP
            2 ERN ETB EUR FIM FJD FKP FRF GBP GEL GHC GHS GIP GMD GTQ GWP GYD HKD HNL HRK HTG HUF IDR IEP ILS INR
            2 IRR JMD KES KGS KHR KPW KYD KZT LAK LBP LKR LRD LSL LTL LVL MAD MDL MGA MKD MMK MNT MOP MRO MRU MTL
            2 MUR MVR MWK MXN MXV MYR MZM MZN NAD NGN NIO NLG NOK NPR NZD PAB PEN PGK PHP PKR PLN QAR RON RSD RUB
            2 RUR SAR SBD SCR SDD SDG SEK SGD SHP SIT SKK SLE SLL SOS SRD SRG SSP STD STN SVC SYP SZL THB TJS TMM
            2 TMT TOP TRY TTD TWD TZS UAH USD USN USS UYU UZS VEB VED VEF VES WST XCD XCG YER YUM ZAR ZMK ZMW ZWD
            2 ZWG ZWL ZWN ZWR
            3 BHD IQD JOD KWD LYD OMR TND
            4 CLF
            """);

    private Currencies() {}

    private static ImmutableMap<String, Integer> parse(String table) {
        ImmutableMap.Builder<String, Integer> digits = ImmutableMap.builder();
        table.lines()
                .map(Splitter.on(' ')::splitToList)
                .forEach(words ->
                        words.stream().skip(1).forEach(code -> digits.put(code, Integer.valueOf(words.getFirst()))));
        return digits.buildOrThrow();
    }

    public static Set<String> codes() {
        return FRACTION_DIGITS.keySet();
    }

    /** Returns the code, or throws {@link IllegalArgumentException} if the list lacks it. */
    static String listed(String code) {
        checkArgument(
                FRACTION_DIGITS.containsKey(code),
                "expected a currency that every replica knows, got %s: keep a newer or private code in a String or an enum",
                SafeText.of(code));
        return code;
    }

    /** Throws {@link IllegalArgumentException} unless a JDK has all listed currencies, with the listed fraction digits. */
    public static void checkJdk(Set<Currency> available, String field) {
        Map<String, Integer> differing = new TreeMap<>(FRACTION_DIGITS);
        available.forEach(
                currency -> differing.remove(currency.getCurrencyCode(), currency.getDefaultFractionDigits()));
        checkArgument(
                differing.isEmpty(),
                "%s is a Currency, but this JDK lacks %s or has other fraction digits for them, so replicas could diverge: "
                        + "install a current update of the JDK, and remove any currency.properties",
                field,
                differing.keySet());
    }
}
