package org.kingcobra.sim.service;

import static com.google.common.base.Preconditions.checkArgument;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import jakarta.validation.constraints.DecimalMax;
import jakarta.validation.constraints.DecimalMin;
import jakarta.validation.constraints.Digits;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import jakarta.validation.constraints.Size;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.sim.random.RandomStream;

/** The default generator produces the ordinary values of a type, and the boundaries of its constraints. */
class ValueGeneratorTest {
    private static final int RUNS = 60;
    private static final int VALUES_PER_RUN = 15;

    record Line(String sku, Optional<Integer> discount) {}

    record Order(String customer, List<Line> lines) {}

    record Basket(Optional<List<Order>> orders) {}

    record Parcel(
            @Min(100) @Max(750) int grams,
            @Size(min = 12, max = 40) String label,
            Optional<@DecimalMin(value = "0.125", inclusive = false) @DecimalMax("7.5") BigDecimal> fee,
            @Digits(integer = 3, fraction = 2) BigDecimal price) {}

    record Pallet(@Size(min = 6, max = 30) Set<String> labels, Map<String, List<@Min(900) Long>> weights) {}

    record Account(String code) {
        Account {
            checkArgument(code.length() >= 3, "expected at least three characters");
        }
    }

    record Tree(List<Tree> children) {
        int depth() {
            return 1 + children.stream().mapToInt(Tree::depth).max().orElse(0);
        }
    }

    static final class Empty {
        Empty(Definition service) {
            var _ = service.cell("nothing", Integer.class, 0);
        }
    }

    private static <T> List<T> generate(Class<T> type) {
        TestSpec test = ServiceWorkload.testOf(
                ServiceSim.of(Empty::new, Draw::anyRequest).workload());
        ServiceView view =
                new SequenceRun(test, new Sequences.Isolation(test::workload, any -> test.workload()), 1).view();
        List<T> values = new ArrayList<>();
        for (int seed = 0; seed < RUNS; seed++) {
            Draw draw =
                    new Draw(RandomStream.named(seed, "values"), 0, new GeneratorContext(test, view, List.of(), seed));
            for (int i = 0; i < VALUES_PER_RUN; i++) {
                values.add(draw.any(type));
            }
        }
        return values;
    }

    private static <T> void assertOccurs(List<T> values, Predicate<T> condition) {
        assertTrue(values.stream().anyMatch(condition));
    }

    private static <T> void assertMost(List<T> values, Predicate<T> condition) {
        assertTrue(values.stream().filter(condition).count() > 0.7 * values.size());
    }

    @Test
    void deeplyNestedOptionalsArePresentAndSomeListsAndTextsAreLong() {
        List<Order> orders = generate(Basket.class).stream()
                .flatMap(basket -> basket.orders().orElse(List.of()).stream())
                .toList();

        assertOccurs(
                orders,
                order -> order.lines().stream().anyMatch(line -> line.discount().isPresent()));
        assertOccurs(orders, order -> order.lines().size() > 10);
        assertOccurs(orders, order -> order.customer().isEmpty());
        assertOccurs(orders, order -> order.customer().length() > 64);
        assertMost(orders, order -> order.lines().size() <= 3);
    }

    @Test
    void numbersAndTextsReachTheBoundariesOfTheirConstraints() {
        List<Parcel> parcels = generate(Parcel.class);

        for (int grams : List.of(100, 101, 749, 750)) {
            assertOccurs(parcels, parcel -> parcel.grams() == grams);
        }
        for (int length : List.of(12, 40)) {
            assertOccurs(parcels, parcel -> parcel.label().length() == length);
        }
        for (String fee : List.of("0.126", "7.5")) {
            assertOccurs(parcels, parcel -> parcel.fee().equals(Optional.of(new BigDecimal(fee))));
        }
        assertOccurs(parcels, parcel -> parcel.price().toString().equals("999.99"));
        assertMost(parcels, parcel -> parcel.grams() >= 100 && parcel.grams() <= 750);
        assertMost(
                parcels,
                parcel -> parcel.label().length() >= 12 && parcel.label().length() <= 40);
    }

    @Test
    void containersAndTheirElementsReachTheBoundariesOfTheirConstraints() {
        List<Pallet> pallets = generate(Pallet.class);

        assertOccurs(pallets, pallet -> pallet.labels().size() == 30);
        assertOccurs(pallets, pallet -> pallet.weights().values().stream().anyMatch(list -> list.contains(900L)));
        assertMost(pallets, pallet -> pallet.labels().size() >= 6);
    }

    @Test
    void aConstructorThatRejectsShortTextsGetsLongerOnes() {
        assertFalse(generate(Account.class).isEmpty());
    }

    @Test
    void aRecursiveValueStaysSmall() {
        List<Tree> trees = generate(Tree.class);

        assertOccurs(trees, tree -> tree.depth() == 3);
        assertTrue(trees.stream()
                .allMatch(tree -> RecordCodec.of(Tree.class).encode(tree).size() < 8_192));
    }
}
