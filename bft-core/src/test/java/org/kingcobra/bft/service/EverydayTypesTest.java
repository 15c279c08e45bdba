package org.kingcobra.bft.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.math.BigDecimal;
import java.util.Collections;
import java.util.Comparator;
import java.util.Currency;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.schema.Currencies;
import org.kingcobra.bft.internal.storage.state.WorkMeter;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.testing.ServiceHarness;

class EverydayTypesTest {
    record Cart(Map<Integer, String> items) implements Command<List<String>> {}

    record Count() implements Query<Map<String, Long>> {}

    static final class Shop {
        Shop(Definition service) {
            ServiceMap<String, Cart> carts = service.map("carts", String.class, Cart.class);
            service.command(Cart.class, (cart, call) -> {
                Cart stored = carts.update("a", cart, old -> new Cart(new HashMap<>(old.items())));
                return Stream.of(cart, stored, carts.get("a").orElseThrow())
                        .map(each -> String.join("", each.items().values()))
                        .toList();
            });
            service.query(
                    Count.class,
                    count -> carts.keys().collect(Collectors.groupingBy(key -> key, Collectors.counting())));
        }
    }

    @Test
    void aMapHasOneEncodingAndOneOrderWhateverItsClass() {
        Mount mount = Services.mount(Shop::new);
        Services.checkDeterminism(List.of(mount));
        Client client = ServiceHarness.withOnly(mount).client("alice");
        Cart hashed = new Cart(Map.of(-1, "a", 129, "b", 256, "c"));
        Cart reversed = new Cart(new TreeMap<>(hashed.items()).descendingMap());

        assertEquals(NamedRequest.payloadOf(hashed), NamedRequest.payloadOf(reversed));
        assertEquals(List.of("abc", "abc", "abc"), client.call(reversed));
        assertEquals(Map.of("a", 1L), client.call(new Count()));
    }

    record Bid(int price) implements Comparable<Bid> {
        @Override
        public int compareTo(Bid other) {
            return Integer.compare(other.price, price);
        }
    }

    record Book(SortedSet<Bid> bids, NavigableMap<BigDecimal, String> tiers) {}

    @Test
    void aSortedCollectionHasTheNaturalOrder() {
        Book book = RecordCodec.of(Book.class)
                .copy(
                        new Book(
                                new TreeSet<>(Set.of(new Bid(1), new Bid(2))),
                                new TreeMap<>(Map.of(new BigDecimal("10.00"), "gold"))),
                        1);

        assertEquals(new Bid(2), book.bids().first());
        assertEquals("gold", book.tiers().get(BigDecimal.TEN));
    }

    record Seat(int row) {}

    record Hall(SortedSet<Seat> seats) {}

    @Test
    void anOrderThatDecodingWouldLoseIsRefusedByItsField() {
        assertOrderRefused("tiers", new Book(new TreeSet<>(), new TreeMap<>(Comparator.reverseOrder())));
        assertOrderRefused("bids", new Book(new TreeSet<Bid>().descendingSet(), new TreeMap<>()));
        var seats = new TreeSet<>(Comparator.comparingInt(Seat::row));
        seats.addAll(List.of(new Seat(1), new Seat(2)));
        assertOrderRefused("seats", new Hall(seats.descendingSet()));

        assertEquals(new Hall(seats), RecordCodec.of(Hall.class).copy(new Hall(seats), 1));
        Book natural = new Book(new TreeSet<Bid>(Comparator.naturalOrder()), new TreeMap<>());
        assertEquals(natural, RecordCodec.of(Book.class).copy(natural, 1));
    }

    private static void assertOrderRefused(String field, Object value) {
        String message = assertThrows(
                        IllegalArgumentException.class,
                        () -> RecordCodec.ofValue(value).encode(value))
                .toString();
        assertTrue(message.contains("sorted field " + field) && message.contains("descendingMap()"), message);
    }

    record Numbers(Set<Long> all) {}

    record Copied(Set<Long> all) {
        Copied {
            all = Set.copyOf(all);
        }
    }

    record AsSet(Set<Long> all) implements Command<Long> {}

    record AsList(List<Long> all) implements Command<Long> {}

    @Test
    void aRequestPaysForSortingItsSetEvenIfADuplicateMakesItMalformed() {
        Client client = ServiceHarness.withOnly(Services.mount("steps", service -> {
                    service.command(
                            AsSet.class, (set, call) -> service.space().work().stepsLeft());
                    service.command(
                            AsList.class, (list, call) -> service.space().work().stepsLeft());
                    return service;
                }))
                .client("alice");
        List<Long> all = LongStream.range(0, 1_024).boxed().toList();
        assertEquals(5 * 1_024, client.call(new AsList(all)) - client.call(new AsSet(new TreeSet<>(all))));

        WorkMeter work = new WorkMeter();
        ByteString duplicates = RecordCodec.of(AsList.class).encode(new AsList(Collections.nCopies(1_024, 1L)));
        assertThrows(
                MalformedStateException.class,
                () -> RecordCodec.of(AsSet.class).decodeRequest(duplicates, 1, work::count));
        assertEquals(5 * 1_024, Long.MAX_VALUE - work.stepsLeft());
    }

    @Test
    void aRequestMayBeUnsortedButHasNoDuplicates() throws MalformedStateException {
        RecordCodec<Numbers> codec = RecordCodec.of(Numbers.class);
        ByteString unsorted = ByteString.fromHex("0a020201");

        assertEquals(
                List.of(1L, 2L), List.copyOf(codec.decodeRequest(unsorted, 1).all()));
        assertEquals(Optional.empty(), codec.tryDecode(unsorted));
        assertThrows(MalformedStateException.class, () -> codec.decodeRequest(ByteString.fromHex("0a020101"), 1));
        assertThrows(
                MalformedStateException.class,
                () -> RecordCodec.of(Cart.class).decodeRequest(ByteString.fromHex("0a000a020800"), 1));
    }

    private static ByteString colliding(int count) {
        return RecordCodec.of(Numbers.class)
                .encode(new Numbers(LongStream.range(0, count)
                        .mapToObj(i -> (i << 32) | i)
                        .collect(Collectors.toCollection(TreeSet::new))));
    }

    @Test
    void manyCollidingKeysNeverReachSetCopyOf() throws MalformedStateException {
        RecordCodec<Copied> copying = RecordCodec.of(Copied.class);

        assertEquals(
                257,
                RecordCodec.of(Numbers.class)
                        .decodeRequest(colliding(257), 1)
                        .all()
                        .size());
        assertEquals(256, copying.decodeRequest(colliding(256), 1).all().size());
        String cause = String.valueOf(
                assertThrows(MalformedStateException.class, () -> copying.decodeRequest(colliding(257), 1))
                        .getCause());
        assertTrue(cause.contains("remove that copy"), cause);
    }

    /** Some JDKs know XAD, and others do not. */
    @Test
    void theListOfCurrenciesDoesNotDependOnTheJdk() {
        ByteString newer = RecordCodec.of(String.class).encode("XAD");
        String cause = String.valueOf(assertThrows(
                        MalformedStateException.class,
                        () -> RecordCodec.of(Currency.class).decodeRequest(newer, 1))
                .getCause());
        assertTrue(cause.contains("that every replica knows"), cause);

        Set<Currency> older = new HashSet<>(Currency.getAvailableCurrencies());
        older.remove(Currency.getInstance("ZWG"));
        String message = assertThrows(
                        IllegalArgumentException.class, () -> Currencies.checkJdk(older, "Price.currency"))
                .toString();
        assertTrue(message.contains("lacks [ZWG]"), message);
    }

    @Test
    void longTextKeepsItsQuestionMarksAndHalfOfASurrogatePairIsRefused() {
        RecordCodec<String> codec = RecordCodec.of(String.class);
        String text = "why? ".repeat(20);

        assertEquals(text, codec.readBack(codec.encode(text)));
        assertThrows(IllegalArgumentException.class, () -> codec.encode(text + Character.MIN_HIGH_SURROGATE));
    }
}
