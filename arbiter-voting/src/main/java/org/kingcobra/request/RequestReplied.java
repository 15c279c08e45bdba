package org.kingcobra.request;

import org.kingcobra.bft.Context.DomainEvent;
import org.kingcobra.bft.model.ClientId;

/** The reply was accepted and paid, in the same command. */
public record RequestReplied(RequestId request, ClientId provider, long priceCharged) implements DomainEvent {}
