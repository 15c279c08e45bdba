package org.kingcobra.bft;

import org.kingcobra.bft.model.ClientId;

/** Implemented by a service that knows what clients would lose, such as their money. See {@link Context#stake}. */
public interface StakeRegistry {
    /** Not negative; a client that splits itself into several has no more at stake in all. */
    long stake(ClientId client);
}
