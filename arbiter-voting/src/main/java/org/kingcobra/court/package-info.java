/**
 * The court: members and their bonds, disputes and panels, the sequential test, sentences, and advice. It is one typed
 * service above the ledger, fusion and the market. It uses no clock, thread, random number or floating point. Open
 * {@code Court} first. The programs of arbiters and parties are in {@code org.kingcobra.court.client}.
 */
@NullMarked
@Namespace("court")
package org.kingcobra.court;

import org.jspecify.annotations.NullMarked;
import org.kingcobra.bft.schema.Namespace;
