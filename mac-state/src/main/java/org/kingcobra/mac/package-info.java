/**
 * Message as currency (MAC): a replicated ledger of unique coins, which prevents double spending and records every
 * transfer.
 *
 * <p>A mint issues the coins, and each coin has exactly one holder. A transfer of a coin is called a <i>hop</i>, and a
 * coin's hops form its verifiable {@link Trail}.
 *
 * <ul>
 *   <li>Start with {@link Money}, whose commands let clients and services pay an amount or hold it in escrow.
 *   <li>{@link MacClient} gives clients access to balances and individual coins.
 *   <li>{@link PaymentSlip} is a signed payment that works like a cheque, and {@link JointTransaction} is an atomic
 *       exchange among several signers.
 *   <li>Replicas mount {@link Ledger} with a {@link LedgerConfiguration}.
 * </ul>
 *
 * <p>The service is deterministic, and every command is atomic. {@link MacClient} is thread-safe. See {@code docs/how-to/use-the-ledger.md#accept-payments} for usage, and
 * {@code docs/explanation/ledger.md} for the design.
 */
@NullMarked
@Namespace("mac")
package org.kingcobra.mac;

import org.jspecify.annotations.NullMarked;
import org.kingcobra.bft.schema.Namespace;
