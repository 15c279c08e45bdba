package org.kingcobra.mac.economy.price;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * An active-set method for Shmyrev's convex program, whose optimum is the equilibrium of a linear Fisher market.
 * Source of the program: Shmyrev, Journal of Applied and Industrial Mathematics 3(4), 2009.
 *
 * <p>Buyers and goods are nodes. The edges with positive spending form a forest, and every budget is always spent.
 * <ol>
 * <li>Balance: a tree fixes its prices and a target spending. Move towards the target. If an edge reaches zero
 *     first, drop it and balance both parts.
 * <li>Pivot: if a buyer prefers another good at these prices, add that edge. If it closes a cycle, shift spending
 *     around the cycle until an edge reaches zero.
 * </ol>
 *
 * <p>No edge stays at zero, so each pivot strictly improves the objective, even with ties. No forest repeats,
 * and the method ends in exact arithmetic.
 */
final class SpendingForest<T> {
    private static final int NONE = -1;
    /** A pivot takes the best candidate among about this many edges. */
    private static final int PRICING_BLOCK_EDGES = 1_024;

    /** Buyers are the first nodes and goods the rest. The utility is that of the good's whole supply. */
    record Edge<T>(int buyer, int good, T utility) {}

    private final Arithmetic<T> math;
    private final List<T> budgets;
    private final List<Edge<T>> edges;
    private final BitSet support;
    private final List<T> spending;
    /** By node: a buyer's price for a unit of utility, or the price of a good's whole supply. */
    private final List<T> level;
    /** By node: the target spending on the edge to its parent. */
    private final List<T> target;

    private final BitSet unbalanced = new BitSet();
    // Adjacency lists. Edge e has the arc 2e at its buyer and the arc 2e + 1 at its good.
    private final int[] firstArc;
    private final int[] nextArc;
    private final int[] arcHead;
    // The tree that was last traversed, in breadth-first order.
    private final int[] order;
    private final int[] parent;
    private final int[] parentEdge;
    private int treeSize;
    private int pricingCursor;

    /** The support is any forest to start from. It is updated in place and stays a forest after an exception. */
    SpendingForest(Arithmetic<T> math, List<T> budgets, int goods, List<Edge<T>> edges, BitSet support) {
        this.math = math;
        this.budgets = budgets;
        this.edges = edges;
        this.support = support;
        int nodes = budgets.size() + goods;
        spending = math.zeros(edges.size());
        level = math.zeros(nodes);
        target = math.zeros(nodes);
        firstArc = new int[nodes];
        nextArc = new int[2 * edges.size()];
        arcHead = new int[2 * edges.size()];
        order = new int[nodes];
        parent = new int[nodes];
        parentEdge = new int[nodes];
        Arrays.fill(firstArc, NONE);
    }

    /** Returns whether the optimum was reached within the given number of pivots. Call it once. */
    boolean optimize(long pivotsMax) {
        spreadBudgets();
        for (long pivots = 0; pivots < pivotsMax; pivots++) {
            while (!unbalanced.isEmpty()) {
                balance(unbalanced.nextSetBit(0));
            }
            int entering = enteringEdge();
            if (entering == NONE) {
                return true;
            }
            pivot(entering);
        }
        return false;
    }

    /** A buyer's budget, or the price of a good's whole supply. */
    T money(int node) {
        return isBuyer(node) ? budgets.get(node) : level.get(node);
    }

    /** The spending on an edge, without the rounding residue that ties leave. */
    T spending(int edge) {
        T scale = math.min(money(edges.get(edge).buyer()), money(edges.get(edge).good()));
        return math.isLess(math.times(scale, math.tolerance()), spending.get(edge)) ? spending.get(edge) : math.zero();
    }

    private boolean isBuyer(int node) {
        return node < budgets.size();
    }

    /** Each buyer starts with equal spending on their edges of the support, or else on their favorite good. */
    private void spreadBudgets() {
        List<T> degree = math.zeros(budgets.size());
        int[] favorite = new int[budgets.size()];
        Arrays.fill(favorite, NONE);
        for (int edge = 0; edge < edges.size(); edge++) {
            int buyer = edges.get(edge).buyer();
            if (favorite[buyer] == NONE
                    || math.isLess(
                            edges.get(favorite[buyer]).utility(),
                            edges.get(edge).utility())) {
                favorite[buyer] = edge;
            }
            if (support.get(edge)) {
                math.add(degree, buyer, math.one());
            }
        }
        for (int edge : support.stream().toArray()) {
            int buyer = edges.get(edge).buyer();
            link(edge, math.over(budgets.get(buyer), degree.get(buyer)));
        }
        for (int buyer = 0; buyer < budgets.size(); buyer++) {
            if (firstArc[buyer] == NONE) {
                link(favorite[buyer], budgets.get(buyer));
            }
        }
    }

    private int enteringEdge() {
        int best = NONE;
        T bestRatio = math.minus(math.one(), math.tolerance());
        for (int seen = 0; seen < edges.size() && (best == NONE || seen < PRICING_BLOCK_EDGES); seen++) {
            Edge<T> edge = edges.get(pricingCursor);
            T worth = math.times(edge.utility(), level.get(edge.buyer()));
            if (math.isLess(level.get(edge.good()), math.times(worth, bestRatio)) && !support.get(pricingCursor)) {
                best = pricingCursor;
                bestRatio = math.over(level.get(edge.good()), worth);
            }
            pricingCursor = pricingCursor + 1 == edges.size() ? 0 : pricingCursor + 1;
        }
        return best;
    }

    private void pivot(int entering) {
        int buyer = edges.get(entering).buyer();
        int good = edges.get(entering).good();
        parent[good] = NONE;
        traverse(buyer);
        if (parent[good] == NONE) {
            link(entering, math.zero());
            return;
        }
        T shift = spending.get(parentEdge[good]);
        for (int node = good; node != NONE; node = parent[parent[node]]) {
            shift = math.min(shift, spending.get(parentEdge[node]));
        }
        for (int node = good; node != buyer; node = parent[node]) {
            int edge = parentEdge[node];
            math.add(spending, edge, isBuyer(node) ? shift : math.minus(math.zero(), shift));
            if (!math.isPositive(spending.get(edge))) {
                cut(edge);
            }
        }
        link(entering, shift);
    }

    private void balance(int member) {
        traverse(member);
        setLevels();
        // The root absorbs all rounding errors, so it must be the node with the most money.
        int root = member;
        for (int i = 0; i < treeSize; i++) {
            int node = order[i];
            unbalanced.clear(node);
            target.set(node, money(node));
            root = math.isLess(money(root), money(node)) ? node : root;
        }
        traverse(root);
        int blocking = NONE;
        T overshoot = math.zero();
        for (int i = treeSize - 1; i > 0; i--) {
            int node = order[i];
            target.set(parent[node], math.minus(target.get(parent[node]), target.get(node)));
            if (!math.isPositive(target.get(node))) {
                T ratio = math.over(math.minus(math.zero(), target.get(node)), spending.get(parentEdge[node]));
                if (math.isLess(overshoot, ratio)) {
                    overshoot = ratio;
                    blocking = node;
                }
            }
        }
        T weights = math.plus(math.one(), overshoot);
        for (int i = 1; i < treeSize; i++) {
            int node = order[i];
            int edge = parentEdge[node];
            spending.set(
                    edge,
                    blocking == NONE
                            ? target.get(node)
                            : math.over(
                                    math.plus(math.times(overshoot, spending.get(edge)), target.get(node)), weights));
            if (node == blocking || !math.isPositive(spending.get(edge))) {
                cut(edge);
            }
        }
    }

    /** Sets prices that make each buyer indifferent among their edges and that add up to the tree's budgets. */
    private void setLevels() {
        T budgetSum = math.zero();
        T priceSum = math.zero();
        level.set(order[0], math.one());
        for (int i = 0; i < treeSize; i++) {
            int node = order[i];
            if (i > 0) {
                T above = level.get(parent[node]);
                T utility = edges.get(parentEdge[node]).utility();
                level.set(node, isBuyer(node) ? math.over(above, utility) : math.times(above, utility));
            }
            if (isBuyer(node)) {
                budgetSum = math.plus(budgetSum, budgets.get(node));
            } else {
                priceSum = math.plus(priceSum, level.get(node));
            }
        }
        T scale = math.over(budgetSum, priceSum);
        for (int i = 0; i < treeSize; i++) {
            level.set(order[i], math.times(level.get(order[i]), scale));
        }
    }

    private void traverse(int root) {
        order[0] = root;
        parent[root] = NONE;
        treeSize = 1;
        for (int i = 0; i < treeSize; i++) {
            int node = order[i];
            for (int arc = firstArc[node]; arc != NONE; arc = nextArc[arc]) {
                int child = arcHead[arc];
                if (child != parent[node]) {
                    parent[child] = node;
                    parentEdge[child] = arc / 2;
                    order[treeSize++] = child;
                }
            }
        }
    }

    private void link(int edge, T amount) {
        support.set(edge);
        spending.set(edge, amount);
        arcHead[2 * edge] = edges.get(edge).good();
        arcHead[2 * edge + 1] = edges.get(edge).buyer();
        for (int arc = 2 * edge; arc <= 2 * edge + 1; arc++) {
            int node = arcHead[arc ^ 1];
            nextArc[arc] = firstArc[node];
            firstArc[node] = arc;
            unbalanced.set(node);
        }
    }

    private void cut(int edge) {
        support.clear(edge);
        spending.set(edge, math.zero());
        for (int arc = 2 * edge; arc <= 2 * edge + 1; arc++) {
            int node = arcHead[arc ^ 1];
            unbalanced.set(node);
            if (firstArc[node] == arc) {
                firstArc[node] = nextArc[arc];
            } else {
                int before = firstArc[node];
                while (nextArc[before] != arc) {
                    before = nextArc[before];
                }
                nextArc[before] = nextArc[arc];
            }
        }
    }
}
