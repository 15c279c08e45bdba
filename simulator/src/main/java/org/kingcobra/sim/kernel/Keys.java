package org.kingcobra.sim.kernel;

import org.kingcobra.bft.crypto.SignatureCheck;
import org.kingcobra.bft.model.Identity;

/** The keys of a run, and what their signatures are checked with. */
public interface Keys extends SignatureCheck {
    /** A new identity; equal names give different ones. */
    Identity identity(String name);

    /** An identity with the public key of a real one, whose signatures are of this run's kind. */
    Identity known(Identity real);
}
