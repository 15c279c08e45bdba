/**
 * EventNet: logical time from a graph of causes. {@link org.kingcobra.bft.time.CausalGraph} stamps and sorts a given graph.
 * {@link org.kingcobra.bft.time.EventNetService} stamps events as a group orders them.
 */
@NullMarked
@Namespace("eventnet")
package org.kingcobra.bft.time;

import org.jspecify.annotations.NullMarked;
import org.kingcobra.bft.schema.Namespace;
