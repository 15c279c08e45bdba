/**
 * The {@code consortium} workload, which simulates the whole lifecycle of a group that four or seven organizations
 * (<i>parties</i>) operate, f of them maliciously.
 *
 * <p>{@link ConsortiumWorkload} is the entry point. The run uses virtual time, and can be replayed from its seed.
 *
 * <ul>
 *   <li>{@code ConsortiumRun} schedules the major events, and {@code PartyTraffic} generates the traffic between
 *       them. Start reading here.
 *   <li>{@code GroupDriver} operates the common simulated group, which runs the test service {@code Factoring}.
 *       {@code Adversary} holds the hostile parties and the fault plan.
 *   <li>{@code ConsortiumOracle} compares each answer and event with the reference models {@code PartyModel} and
 *       {@code FactoringModel}.
 *   <li>{@code PartyChanges} and {@code Recoveries} perform key rotation, membership changes and disaster recovery.
 *       {@code PartyCardFactory} supplies the keys, and {@code ProposalDriver} collects the approvals.
 *   <li>{@code DecisionChecks}, {@code SettingChecks}, {@code FormerPartyCleanupChecks}, {@code ErasureChecks} and
 *       {@code KeyReplacementChecks} use the service {@code PersonalDataService}, and assert fixed results.
 *   <li>{@code HistoryChecks}, {@code BackupChecks} and {@code RelayChecks} act as outsiders, which must detect the
 *       forgeries of {@code Forger}.
 * </ul>
 */
@NullMarked
package org.kingcobra.workload.consortium;

import org.jspecify.annotations.NullMarked;
