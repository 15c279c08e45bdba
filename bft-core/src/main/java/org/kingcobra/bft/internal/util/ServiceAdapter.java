package org.kingcobra.bft.internal.util;

/** A service of the library that runs an object of a user. */
public interface ServiceAdapter {
    /** The object that the author of the service wrote. */
    Object implementation();
}
