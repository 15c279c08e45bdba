/**
 * Reputation measures that help a client choose a trading partner. They are advisory, and never cause a sanction.
 *
 * <ul>
 *   <li>{@link Qos} is a moving average of how quickly and reliably a court member answers requests.
 *   <li>{@link Merit} ranks members by the ratings that they give each other, starting from the members that the caller
 *       trusts.
 *   <li>{@link ReportingTree} arranges members in a hierarchy, in which each parent is notified of verdicts about its
 *       children.
 * </ul>
 *
 * <p>The three classes can be used separately. Start with {@code docs/internals/advice.md}, which explains their
 * formulas. The code is deterministic: it uses no threads, clocks, randomness or I/O.
 */
@NullMarked
package org.kingcobra.advice;

import org.jspecify.annotations.NullMarked;
