/**
 * The commands with which operators create, run and administer a distributed group.
 *
 * <ul>
 *   <li>{@link InitCommand} and {@link PartyCommand} create the keys and the configuration.
 *   <li>{@link ReplicaCommand} runs a replica. Start reading here.
 *   <li>{@link StatusCommand} and {@link ConvictionsCommand} report the group's health and its faulty replicas.
 *   <li>{@link GovernCommand} proposes and approves changes, such as membership changes.
 *   <li>{@link BackupCommand}, {@link RecoverCommand} and {@link FindForkCommand} support disaster recovery.
 * </ul>
 *
 * <p>{@code docs/reference/cli.md} documents the options. This package is not a library API.
 */
@NullMarked
package org.kingcobra.cli.group;

import org.jspecify.annotations.NullMarked;
