package org.kingcobra.bft.service;

import org.apiguardian.api.API;

/** The strength of a piece of evidence. One sanction rule never mixes classes. */
@API(status = API.Status.STABLE)
public enum EvidenceClass {
    /** The accused has signed something that no correct program signs. Anybody can check it offline. */
    PROOF,
    /** A test with a stated error rate. */
    STATISTICAL,
    /** A claim that nobody else can check. */
    TESTIMONY
}
