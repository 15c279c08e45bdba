package org.kingcobra.mac;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The HyperLedger text format of the design notes, read and written. It is unrelated to the Hyperledger projects.
 *
 * <pre>{@code commodity:buy:#uuid:denomination - buyer,seller - (buyer,seller)#}</pre>
 *
 * <p>Each line is one coin that went from the buyer to the seller, for {@code buy} and {@code sell} alike. The edges file
 * has one {@code (buyer,seller)} for each line. The text has no signatures, so it is never proof.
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

    /** A line, counted from 1, and what was expected of it. The reason may quote the input. */
    public record Refusal(int line, String reason) {}

    /** The content of an edges file. */
    public record Edges(List<Edge> edges, List<Refusal> refused) {
        public Edges {
            edges = List.copyOf(edges);
            refused = List.copyOf(refused);
        }
    }

    public HyperLedgerText {
        entries = List.copyOf(entries);
        refused = List.copyOf(refused);
    }

    /**
     * Reads any text. A coin belongs to the buyer of its first line, then to each seller in turn. A line is refused if it is
     * malformed, if its buyer does not hold the coin, or if it changes the coin's denomination.
     */
    public static HyperLedgerText parse(String text) {
        return parse(text, false);
    }

    /** As {@link #parse(String)}, and refuses ids whose variant or version RFC 9562 does not define. */
    public static HyperLedgerText parseStrictly(String text) {
        return parse(text, true);
    }

    private static HyperLedgerText parse(String text, boolean strict) {
        List<Entry> entries = new ArrayList<>();
        Map<UUID, Entry> newest = new TreeMap<>();
        List<Refusal> refused = eachLine(text, line -> {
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
            entries.add(entry);
        });
        return new HyperLedgerText(entries, refused);
    }

    /** Reads any text as an edges file. */
    public static Edges parseEdges(String text) {
        List<Edge> edges = new ArrayList<>();
        List<Refusal> refused = eachLine(text, line -> edges.add(edge(line)));
        return new Edges(edges, refused);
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

    private static List<Refusal> eachLine(String text, Consumer<String> reader) {
        List<Refusal> refused = new ArrayList<>();
        Iterator<String> lines =
                text.substring(text.startsWith("\uFEFF") ? 1 : 0).lines().iterator();
        for (int number = 1; lines.hasNext(); number++) {
            String line = lines.next().strip();
            try {
                if (!line.isEmpty()) {
                    reader.accept(line);
                }
            } catch (IllegalArgumentException e) {
                refused.add(new Refusal(number, String.valueOf(e.getMessage())));
            }
        }
        return refused;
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
