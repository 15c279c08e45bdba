package org.kingcobra.mac.economy.price;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.kingcobra.mac.economy.price.BillOfMaterials.Bounds;
import org.kingcobra.mac.economy.price.BillOfMaterials.Recipe;

class BillOfMaterialsProperties {
    @Example
    void theCarIsWorth1And7And17ByDepth() {
        BillOfMaterials bill = new BillOfMaterials(List.of(
                Recipe.of("car", 5, "engine", "body"),
                Recipe.of("engine", 4, "steel", "steel", "labor"),
                Recipe.of("body", 3, "steel", "labor"),
                Recipe.of("steel", 1),
                Recipe.of("labor", 1)));
        assertArrayEquals(
                new double[] {1, 7, 17, 17},
                IntStream.range(0, 4)
                        .mapToDouble(depth -> bill.estimate("car", depth, 1))
                        .toArray());
        assertEquals(new Bounds(5, 100), bill.bounds("car", 1, 100));
        assertEquals(new Bounds(17, 17), bill.bounds("car", 2, 100));
        assertEquals(new Bounds(17, 17), bill.values().get("car"));
        assertThrows(IllegalArgumentException.class, () -> bill.bounds("car", 2, 16));
    }

    @Property(tries = 20)
    void aCompleteTreeCountsItsNodesWithoutVisitingThem(
            @ForAll @IntRange(min = 2, max = 4) int arity, @ForAll @IntRange(max = 25) int depth) {
        BillOfMaterials bill =
                new BillOfMaterials(List.of(new Recipe("node", new Bounds(1, 1), Map.of("node", (double) arity))));
        assertEquals((Math.pow(arity, depth + 1) - 1) / (arity - 1), bill.estimate("node", depth, 1));
    }

    @Example
    void aQuantityOfZeroClosesNoCycle() {
        Bounds free = new Bounds(0, 0);
        BillOfMaterials bill = new BillOfMaterials(List.of(
                new Recipe("i0", free, Map.of("i1", 2.0000000000000004E-4)),
                new Recipe("i1", free, Map.of("i0", 200.00000000000003, "i2", 0.0)),
                new Recipe(
                        "i2", new Bounds(1_000, 1_000), Map.of("i0", 3333.3333333333335, "i1", 16.666666666666664))));
        assertEquals(new Bounds(1_000, 1_000), bill.values().get("i2"));
    }

    @Property(tries = 30)
    void boundsAreNestedAndEstimatesRiseToTheLeontiefSolution(@ForAll long seed) {
        Random random = new Random(seed);
        List<Recipe> recipes = new ArrayList<>();
        for (int item = 0; item < 7; item++) {
            Map<String, Double> ingredients = new TreeMap<>();
            random.ints(random.nextInt(4), 0, 7)
                    .forEach(other -> ingredients.put("i" + other, random.nextDouble() / 5));
            recipes.add(new Recipe("i" + item, new Bounds(1 + random.nextInt(3), 3 + random.nextInt(3)), ingredients));
        }
        BillOfMaterials bill = new BillOfMaterials(recipes);
        for (int depth = 0; depth < 6; depth++) {
            Bounds outer = bill.bounds("i0", depth, 13);
            Bounds inner = bill.bounds("i0", depth + 1, 13);
            assertTrue(outer.lower() <= inner.lower() && inner.upper() <= outer.upper());
            assertTrue(bill.estimate("i0", depth, 1) <= bill.estimate("i0", depth + 1, 1));
        }
        Bounds value = requireNonNull(bill.values().get("i0"));
        assertEquals(value.lower(), bill.bounds("i0", 60, 13).lower(), 1e-9);
        assertEquals(value.upper(), bill.bounds("i0", 60, 13).upper(), 1e-9);
        assertEquals(value.midpoint(), bill.estimate("i0", 60, 1), 1e-9);
    }

    @Example
    void unproductiveCyclesAndMissingRecipesAreRefused() {
        for (Recipe hen : List.of(Recipe.of("hen", 0, "egg"), Recipe.of("hen", 0, "egg", "egg"))) {
            BillOfMaterials bill = new BillOfMaterials(List.of(hen, Recipe.of("egg", 0, "hen")));
            assertTrue(assertThrows(IllegalArgumentException.class, bill::values)
                    .toString()
                    .contains("cycle through"));
            assertThrows(IllegalArgumentException.class, () -> new BillOfMaterials(List.of(hen)));
        }
    }

    @Example
    void aCycleMayMixVeryDifferentUnits() {
        BillOfMaterials bill = new BillOfMaterials(List.of(
                new Recipe("dam", new Bounds(1e12, 1e12), Map.of("joule", 5e11)),
                new Recipe("joule", new Bounds(1, 1), Map.of("dam", 5e-13))));
        assertEquals(2, requireNonNull(bill.values().get("joule")).lower(), 1e-9);
    }
}
