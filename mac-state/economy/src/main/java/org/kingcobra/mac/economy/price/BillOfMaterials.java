package org.kingcobra.mac.economy.price;

import static com.google.common.base.Preconditions.checkArgument;
import static org.kingcobra.mac.economy.price.FisherMarket.checkAmount;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Maps;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.function.UnaryOperator;
import org.jgrapht.Graph;
import org.jgrapht.alg.connectivity.KosarajuStrongConnectivityInspector;
import org.jgrapht.graph.DefaultDirectedGraph;
import org.jgrapht.graph.DefaultEdge;
import org.ojalgo.matrix.decomposition.LU;
import org.ojalgo.matrix.store.MatrixStore;
import org.ojalgo.matrix.store.R064Store;

/**
 * The value of an item is the value of its ingredients plus the cost of integrating them: {@code v = c + A v}. Values
 * are in the caller's unit of money, and bounds hold up to rounding. An instance is immutable. Invalid input is an
 * {@link IllegalArgumentException}. Source: Leontief's price model; Miller and Blair, Input-Output Analysis, chapter 2.
 */
public final class BillOfMaterials {
    private static final double TOLERANCE = 1e-9;

    /** A closed interval of finite values that are not negative. */
    public record Bounds(double lower, double upper) {
        /**
         * Checks the values.
         *
         * @throws IllegalArgumentException if a bound is negative or not finite, or the lower one exceeds the upper
         */
        public Bounds {
            checkAmount("value", lower);
            checkAmount("value", upper);
            checkArgument(lower <= upper, "expected a lower bound of at most %s, got %s", upper, lower);
        }

        public double midpoint() {
            return lower + (upper - lower) / 2;
        }
    }

    /**
     * How one unit of an item is made.
     *
     * @param cost of integration; for a raw material, its whole value
     * @param ingredients the units of each item that it uses; empty for a raw material
     */
    public record Recipe(String item, Bounds cost, Map<String, Double> ingredients) {
        public Recipe {
            ingredients = ImmutableSortedMap.copyOf(ingredients);
            ingredients.values().forEach(units -> checkAmount("quantity", units));
        }

        /** A recipe with a known cost. Each mention of an ingredient is one unit. */
        public static Recipe of(String item, double cost, String... ingredients) {
            Map<String, Double> units = new TreeMap<>();
            Arrays.stream(ingredients).forEach(name -> units.merge(name, 1.0, Double::sum));
            return new Recipe(item, new Bounds(cost, cost), units);
        }
    }

    private final List<Recipe> recipes;
    private final Map<String, Integer> numbers = new TreeMap<>();

    /**
     * Creates a bill. Every item and every ingredient needs exactly one recipe. Recipes may form cycles.
     *
     * @throws IllegalArgumentException if an item has two recipes, or an ingredient has none
     */
    public BillOfMaterials(List<Recipe> recipes) {
        this.recipes =
                recipes.stream().sorted(Comparator.comparing(Recipe::item)).toList();
        for (Recipe recipe : this.recipes) {
            checkArgument(
                    numbers.put(recipe.item(), numbers.size()) == null,
                    "expected one recipe for %s, got two",
                    recipe.item());
        }
        recipes.forEach(recipe -> recipe.ingredients().keySet().forEach(this::number));
    }

    /**
     * Estimates a value. It expands {@code depth} levels, and counts each unexpanded composite as {@code leafValue}.
     * Costs count at their midpoints. The time is at most the depth times the size of the bill.
     */
    public double estimate(String item, int depth, double leafValue) {
        checkAmount("leaf value", leafValue);
        double value = expand(depth, Bounds::midpoint, leafValue, Double.POSITIVE_INFINITY)[number(item)];
        checkAmount("value", value);
        return value;
    }

    /**
     * Bounds from {@code depth} levels. The bounds of a greater depth lie within them.
     *
     * @param ceiling the caller's promise that no composite is worth more; refused if these levels disprove it
     * @throws IllegalArgumentException if the item is unknown, or the ceiling is invalid or disproved
     */
    public Bounds bounds(String item, int depth, double ceiling) {
        checkAmount("ceiling", ceiling);
        double[] lower = expand(depth, Bounds::lower, 0, Double.POSITIVE_INFINITY);
        for (int i = 0; i < lower.length; i++) {
            checkArgument(
                    isRaw(i) || lower[i] <= ceiling,
                    "expected a ceiling of at least %s for %s, got %s",
                    lower[i],
                    recipes.get(i).item(),
                    ceiling);
        }
        return new Bounds(lower[number(item)], expand(depth, Bounds::upper, ceiling, ceiling)[number(item)]);
    }

    /**
     * The full value of every item. Each equation is checked to 1e-9 relative. An item outside a cycle is computed once;
     * each strongly connected set takes one LU decomposition.
     *
     * @throws IllegalArgumentException if a cycle uses up as much as it makes, or so nearly that the check fails
     */
    public SortedMap<String, Bounds> values() {
        Graph<Integer, DefaultEdge> usedBy = new DefaultDirectedGraph<>(DefaultEdge.class);
        numbers.values().forEach(usedBy::addVertex);
        recipes.forEach(recipe -> Maps.filterValues(recipe.ingredients(), quantity -> quantity > 0)
                .keySet()
                .forEach(name -> usedBy.addEdge(number(name), number(recipe.item()))));
        double[] lower = new double[recipes.size()];
        double[] width = new double[recipes.size()];
        ToDoubleFunction<Bounds> spread = cost -> cost.upper() - cost.lower();
        // Kosaraju's algorithm finds components in topological order, so ingredients come first.
        for (Set<Integer> component : new KosarajuStrongConnectivityInspector<>(usedBy).stronglyConnectedSets()) {
            int[] items =
                    component.stream().mapToInt(Integer::intValue).sorted().toArray();
            UnaryOperator<double[]> inverse = items.length > 1 || usedBy.containsEdge(items[0], items[0])
                    ? leontiefInverse(items)
                    : UnaryOperator.identity();
            solve(items, inverse, Bounds::lower, lower);
            solve(items, inverse, spread, width);
        }
        SortedMap<String, Bounds> values = new TreeMap<>();
        numbers.forEach((item, i) -> {
            values.put(item, new Bounds(lower[i], lower[i] + width[i]));
            double residual = Math.abs(oneLevel(i, Bounds::lower, lower) - lower[i])
                    + Math.abs(oneLevel(i, spread, width) - width[i]);
            checkArgument(
                    residual <= TOLERANCE * (lower[i] + width[i]),
                    "the value of %s misses its equation by %s; use units of similar size",
                    item,
                    residual);
        });
        return Collections.unmodifiableSortedMap(values);
    }

    private void solve(int[] items, UnaryOperator<double[]> inverse, ToDoubleFunction<Bounds> cost, double[] values) {
        double[] solved = inverse.apply(Arrays.stream(items)
                .mapToDouble(item -> oneLevel(item, cost, values))
                .toArray());
        for (int i = 0; i < items.length; i++) {
            values[items[i]] = solved[i] + 0.0; // This avoids a negative zero.
        }
    }

    private UnaryOperator<double[]> leontiefInverse(int[] items) {
        R064Store matrix = R064Store.FACTORY.make(items.length, items.length);
        for (int row = 0; row < items.length; row++) {
            for (int column = 0; column < items.length; column++) {
                double units = recipes.get(items[row])
                        .ingredients()
                        .getOrDefault(recipes.get(items[column]).item(), 0.0);
                matrix.set(row, column, (row == column ? 1 : 0) - units);
            }
        }
        LU<Double> decomposition = LU.R064.make(matrix);
        decomposition.decompose(matrix);
        UnaryOperator<double[]> inverse = costs ->
                decomposition.getSolution(R064Store.FACTORY.column(costs)).toRawCopy1D();
        // A positive y with A y < y certifies that the spectral radius of A is below 1. The second solve evens out
        // units.
        double[] witness = inverse.apply(
                inverse.apply(Arrays.stream(items).mapToDouble(item -> 1).toArray()));
        MatrixStore<Double> surplus = matrix.multiply(R064Store.FACTORY.column(witness));
        for (int i = 0; i < items.length; i++) {
            checkArgument(
                    witness[i] > 0 && surplus.doubleValue(i) > TOLERANCE * witness[i],
                    "expected the cycle through %s to make more than it uses up; check its quantities",
                    recipes.get(items[i]).item());
        }
        return inverse;
    }

    private double[] expand(int depth, ToDoubleFunction<Bounds> cost, double leafValue, double ceiling) {
        checkArgument(depth >= 0, "expected a depth of at least 0, got %s", depth);
        double[] values = new double[recipes.size()];
        Arrays.setAll(values, i -> isRaw(i) ? cost.applyAsDouble(recipes.get(i).cost()) : leafValue);
        for (int level = 0; level < depth; level++) {
            double[] below = values.clone();
            Arrays.setAll(values, i -> isRaw(i) ? below[i] : Math.min(ceiling, oneLevel(i, cost, below)));
            if (Arrays.equals(values, below)) {
                break;
            }
        }
        return values;
    }

    private double oneLevel(int item, ToDoubleFunction<Bounds> cost, double[] values) {
        double sum = cost.applyAsDouble(recipes.get(item).cost());
        for (Map.Entry<String, Double> ingredient :
                recipes.get(item).ingredients().entrySet()) {
            sum += ingredient.getValue() * values[number(ingredient.getKey())];
        }
        return sum;
    }

    private boolean isRaw(int item) {
        return recipes.get(item).ingredients().isEmpty();
    }

    private int number(String item) {
        int number = numbers.getOrDefault(item, -1);
        checkArgument(number >= 0, "expected a recipe for %s, got none", item);
        return number;
    }
}
