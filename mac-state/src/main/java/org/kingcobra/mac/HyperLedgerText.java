package org.kingcobra.mac;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.time.CausalGraph;
import org.kingcobra.bft.time.EventNetText.Lines;
import org.kingcobra.bft.time.EventNetText.Refusal;
import org.kingcobra.bft.time.NetEvent;

/**
 * Reads and writes the legacy "HyperLedger" text format of KingCobra's prototype. The format is unrelated
 * to the Hyperledger projects.
 *
 * <pre>{@code commodity:buy:#uuid:denomination - buyer,seller - (buyer,seller)#}</pre>
 *
 * <p>Each line records one coin that the buyer paid to the seller, whether the line says {@code buy} or {@code sell}.
 * The accompanying edges file has one {@code (buyer,seller)} pair per line. The format has no signatures, so a file
 * does not prove that a payment happened.
 *
 * @param entries the accepted lines, in the order of the file
 * @param refused all other lines that are not blank
 */
public record HyperLedgerText(List<Entry> entries, List<Refusal> refused) {
    private static final Pattern NAME_FORM = Pattern.compile("[^:#,()\\p{C}\\p{Zl}\\p{Zp}]{1,128}");
    private static final Pattern HEAD = Pattern.compile("([^:]*):(buy|sell):#(.*)");
    private static final Pattern EDGE = Pattern.compile("\\(([^,]*),([^,]*)\\)#?");
    private static final String SEPARATOR = " - ";

    /** Which party began the trade. The coin goes to the seller in both cases. */
    public enum Side {
        BUY,
        SELL;

        /** The word in the text format. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The direction of a payment. A name has 1 to 128 printable characters, without {@code :#,()} or a lone hyphen. */
    public record Edge(String buyer, String seller) {
        public Edge {
            checkName(buyer);
            checkName(seller);
        }

        /** The line of the edges file. */
        @Override
        public String toString() {
            return "(" + buyer + "," + seller + ")";
        }
    }

    /** One coin that paid for a commodity. Names are as in {@link Edge}. */
    public record Entry(String commodity, Side side, CoinText coin, String buyer, String seller) {
        public Entry {
            checkName(commodity);
            checkName(buyer);
            checkName(seller);
        }

        public Edge edge() {
            return new Edge(buyer, seller);
        }

        /** The line of the ledger file. */
        @Override
        public String toString() {
            return String.join(
                    SEPARATOR, commodity + ":" + side.word() + ":#" + coin, buyer + "," + seller, edge() + "#");
        }
    }

    public HyperLedgerText {
        entries = List.copyOf(entries);
        refused = List.copyOf(refused);
    }

    /**
     * Parses a ledger file, and never throws. A coin belongs to the buyer of its first line, then to each seller in
     * turn. A line is refused if it is malformed, if its buyer does not hold the coin, or if it changes the coin's
     * denomination.
     */
    public static HyperLedgerText parse(String text) {
        return parse(text, false);
    }

    /** As {@link #parse(String)}, and refuses ids whose variant or version RFC 9562 does not define. */
    public static HyperLedgerText parseStrictly(String text) {
        return parse(text, true);
    }

    private static HyperLedgerText parse(String text, boolean strict) {
        Map<UUID, Entry> newest = new TreeMap<>();
        Lines<Entry> lines = Lines.parse(text, line -> {
            Entry entry = entry(line);
            UUID id = entry.coin.uuid();
            checkArgument(
                    !strict || entry.coin.isStandardUuid(),
                    "expected a UUID with the variant and a version of RFC 9562, got %s",
                    id);
            Entry before = newest.get(id);
            if (before != null) {
                checkArgument(before.coin.equals(entry.coin), "expected %s as before, got %s", before.coin, entry.coin);
                checkArgument(
                        before.seller.equals(entry.buyer),
                        "expected the holder %s to spend coin %s, got %s",
                        before.seller,
                        id,
                        entry.buyer);
            }
            newest.put(id, entry);
            return entry;
        });
        return new HyperLedgerText(lines.accepted(), lines.refused());
    }

    /** Parses an edges file, and never throws. */
    public static Lines<Edge> parseEdges(String text) {
        return Lines.parse(text, HyperLedgerText::edge);
    }

    /** The ledger file of these entries. */
    public static String format(List<Entry> entries) {
        return entries.stream().map(entry -> entry + "\n").collect(Collectors.joining());
    }

    /** The edges file of these entries. */
    public static String formatEdges(List<Entry> entries) {
        return entries.stream().map(entry -> entry.edge() + "\n").collect(Collectors.joining());
    }

    /** The sum of all accepted payments, which can exceed a {@code long}. */
    public BigInteger turnover() {
        return entries.stream()
                .map(entry -> BigInteger.valueOf(entry.coin.denomination()))
                .reduce(BigInteger.ZERO, BigInteger::add);
    }

    /**
     * One entry for each coin of the first asset in a transaction. Its commodity is another asset that the payer receives, or
     * else {@code payment}. The text cannot express quantities, signatures or barter.
     *
     * @param mint of the ledger, for the coins' UUIDs
     * @param names gives the name of each party
     */
    public static List<Entry> entriesOf(JointTransaction transaction, ClientId mint, Function<ClientId, String> names) {
        List<Entry> entries = new ArrayList<>();
        for (JointTransaction.Part part : transaction.parts()) {
            String commodity = transaction.valuesFor(part.signer()).keySet().stream()
                    .filter(asset -> !asset.equals(Asset.FIRST))
                    .map(asset -> asset.replace(':', '/'))
                    .findFirst()
                    .orElse("payment");
            for (JointTransaction.CoinPayment payment : part.payments()) {
                if (!payment.asset().equals(Asset.FIRST)) {
                    continue;
                }
                CoinText coin = new CoinText(payment.spend().coin().uuid(mint), payment.denomination());
                entries.add(new Entry(
                        commodity,
                        Side.BUY,
                        coin,
                        names.apply(part.signer()),
                        names.apply(payment.spend().receiver())));
            }
        }
        return entries;
    }

    /** The entries as EventNet vertices, named {@code number:commodity} with numbers from 1. */
    public List<NetEvent> events() {
        return IntStream.range(0, entries.size())
                .mapToObj(i -> {
                    Entry entry = entries.get(i);
                    return new NetEvent(
                            eventName(i),
                            List.of(entry.buyer, entry.seller),
                            List.of(new NetEvent.Interaction(entry.buyer, entry.seller)));
                })
                .toList();
    }

    /** The edges among {@link #events}: an entry follows the previous entry of its buyer and that of its seller. */
    public List<CausalGraph.Edge> causes() {
        List<CausalGraph.Edge> edges = new ArrayList<>();
        Map<String, Integer> newest = new TreeMap<>();
        for (int i = 0; i < entries.size(); i++) {
            for (String party : List.of(entries.get(i).buyer, entries.get(i).seller)) {
                Integer previous = newest.put(party, i);
                if (previous != null && previous != i) {
                    edges.add(new CausalGraph.Edge(eventName(previous), eventName(i)));
                }
            }
        }
        return edges.stream().distinct().toList();
    }

    private String eventName(int index) {
        return (index + 1) + ":" + entries.get(index).commodity;
    }

    private static Entry entry(String line) {
        List<String> parts = Splitter.on(SEPARATOR).trimResults().splitToList(line);
        Matcher head = HEAD.matcher(parts.get(0));
        checkArgument(
                parts.size() == 3 && head.matches(),
                "expected commodity:buy|sell:#uuid:denomination - buyer,seller - (buyer,seller)#");
        CoinText coin = CoinText.parse(head.group(3)).match(valid -> valid, reason -> {
            throw new IllegalArgumentException(reason);
        });
        Edge parties = edge("(" + parts.get(1) + ")");
        checkArgument(parties.equals(edge(parts.get(2))), "expected the edge %s, got %s", parties, parts.get(2));
        return new Entry(
                head.group(1), head.group(2).equals("buy") ? Side.BUY : Side.SELL, coin, parties.buyer, parties.seller);
    }

    private static Edge edge(String text) {
        Matcher edge = EDGE.matcher(text);
        checkArgument(edge.matches(), "expected (buyer,seller), got '%s'", text);
        return new Edge(edge.group(1).strip(), edge.group(2).strip());
    }

    private static void checkName(String name) {
        boolean readsBack = NAME_FORM.matcher(name).matches()
                && CharMatcher.whitespace().trimFrom(name).equals(name)
                && !(" " + name + " ").contains(SEPARATOR);
        checkArgument(
                readsBack,
                "expected a name of 1 to 128 printable characters without :#,() or a lone hyphen, got '%s'",
                name);
    }
}
