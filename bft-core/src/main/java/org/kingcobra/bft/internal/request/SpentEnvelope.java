package org.kingcobra.bft.internal.request;

import org.kingcobra.bft.model.ClientInstance;

/** An envelope that will not be ordered again. If it has expired, the group remembers none of its results. */
public record SpentEnvelope(ClientInstance sender, long firstOperation, boolean hasExpired) {}
