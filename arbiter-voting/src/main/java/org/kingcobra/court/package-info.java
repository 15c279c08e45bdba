/**
 * Arbiter voting: a replicated service that settles disputes between clients, and sanctions clients that misbehave.
 *
 * <p>Consensus protects against faulty replicas, but not against a seller that delivers bad goods. Clients therefore
 * become <i>members</i> of the court by locking a deposit, the <i>bond</i>. The court issues a {@link Verdict} based on
 * a proof, a statistical test, or the vote of a {@link Panel} of arbiters.
 *
 * <p>Start with {@link Court}. {@link CourtRules} configures it, {@link CourtCommands} lists its requests, and
 * {@link Disputes} and {@link Offense} let your own service use it. The programs that arbiters and litigants run are in
 * {@link org.kingcobra.court.client}. {@code docs/explanation/court.md} explains the design.
 *
 * <p>The court requires the ledger, and works with the market and sensor fusion. It is deterministic: it uses no local
 * clock, threads, random number generator or floating-point arithmetic.
 */
@NullMarked
@Namespace("court")
package org.kingcobra.court;

import org.jspecify.annotations.NullMarked;
import org.kingcobra.bft.schema.Namespace;
