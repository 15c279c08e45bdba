/**
 * Graph analyses of payments, which show how money circulates and where it behaves suspiciously.
 *
 * <p>Start with {@link MoneyFlowGraph}, an immutable graph with one edge for each pair of payer and payee.
 *
 * <ul>
 *   <li>{@link Components} and {@link HubAnalysis} find clusters and hubs.
 *   <li>{@link MaximumFlow} and {@link VertexCut} bound the money that can have passed between two accounts, and find
 *       the essential intermediaries.
 *   <li>{@link FlowAnomaly} and {@link GainCycles} find outliers and arbitrage. Their findings are statistical
 *       evidence, not proof.
 *   <li>{@link LorenzCurve} measures how concentrated wealth is.
 * </ul>
 *
 * <p>The analyses run outside the replicas, and do no I/O. Their results are exact and deterministic, and are verified
 * before they are returned.
 */
@NullMarked
package org.kingcobra.mac.economy.flow;

import org.jspecify.annotations.NullMarked;
