/**
 * The workload {@code consortium}: the life of a group of four or seven parties, f of them hostile.
 *
 * <ul>
 *   <li>{@code ConsortiumLife} tells the story, and {@code DailyBusiness} fills the time between its events.
 *   <li>{@code PartyGroup} runs the shipped replicas with the service {@code Factoring}, in virtual time.
 *   <li>{@code ConsortiumOracle} compares each answer and event with {@code PartyModel} and {@code FactoringModel}.
 *   <li>{@code PartyChanges} and {@code Recoveries} change the group with {@code Cards}, and {@code Council} gathers the approvals.
 *   <li>The checks of decisions, settings, sweeps and erasure know their answers without a model, and use the service {@code Personnel}.
 *   <li>{@code HistoryChecks}, {@code BackupChecks} and {@code RelayChecks} use the group as outsiders do, beside a {@code Forger}.
 * </ul>
 */
@NullMarked
package org.kingcobra.workload.consortium;

import org.jspecify.annotations.NullMarked;
