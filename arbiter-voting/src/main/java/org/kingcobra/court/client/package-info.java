/**
 * Client programs that take part in the court's cases automatically, so that no deadline is missed.
 *
 * <p>To act as an arbiter, implement {@link Judge} and run it with an {@link Arbiter}, which commits to each vote and
 * later reveals it. Claimants and accused use {@link Litigant} to open, contest and appeal disputes. {@link CourtReader}
 * pages through the court's records. Start with {@code docs/how-to/use-the-market.md#use-the-court-from-java}.
 *
 * <p>These classes run in client processes, so a judge need not be deterministic, and may even ask a person. The court
 * stores all state of a case, so the programs can be restarted at any time.
 */
@NullMarked
package org.kingcobra.court.client;

import org.jspecify.annotations.NullMarked;
