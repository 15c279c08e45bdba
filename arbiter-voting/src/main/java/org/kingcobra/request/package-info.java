/**
 * A replicated market: offers of services, requests that are paid on reply, topics, queues and suggestions.
 *
 * <p>Clients start with {@code TypedMarket} or {@code MarketClient}. {@code RequestService} is the service itself, and
 * uses no clock, thread, random number or file.
 */
@NullMarked
@Namespace("market")
package org.kingcobra.request;

import org.jspecify.annotations.NullMarked;
import org.kingcobra.bft.schema.Namespace;
