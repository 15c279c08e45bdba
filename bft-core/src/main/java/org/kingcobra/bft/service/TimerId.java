package org.kingcobra.bft.service;

import org.apiguardian.api.API;
import org.kingcobra.bft.schema.Namespace;

/**
 * Identifies a scheduled timer. A service can store this immutable id in its state, and pass it to
 * {@link Invocation#cancel} or {@link Definition#dueTime} later.
 *
 * @param number a sequence number within the service; timers with equal due times fire in this order
 */
@Namespace("kingcobra")
@API(status = API.Status.STABLE)
public record TimerId(long number) {}
