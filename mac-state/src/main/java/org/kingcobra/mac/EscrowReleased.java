package org.kingcobra.mac;

import org.kingcobra.bft.Context.DomainEvent;
import org.kingcobra.bft.model.ClientId;

/** Coins in escrow went to the payee, by the payer's own command. */
public record EscrowReleased(EscrowId id, ClientId payer, ClientId payee, long value) implements DomainEvent {}
