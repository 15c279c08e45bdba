/**
 * The workload {@code consortium}: the life of a group of four parties, one of them hostile.
 *
 * <ul>
 *   <li>{@code ConsortiumLife} tells the story, and {@code DailyBusiness} fills the time between its events.
 *   <li>{@code PartyGroup} runs the shipped replicas with the service {@code Factoring}, in virtual time.
 *   <li>{@code ConsortiumOracle} compares each answer and event with {@code PartyModel} and {@code FactoringModel}.
 *   <li>{@code HistoryChecks}, {@code BackupChecks} and {@code RelayChecks} use the group as outsiders do, beside a {@code Forger}.
 * </ul>
 */
@NullMarked
package org.kingcobra.workload.consortium;

import org.jspecify.annotations.NullMarked;
