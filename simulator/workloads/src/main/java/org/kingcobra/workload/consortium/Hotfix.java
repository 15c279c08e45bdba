package org.kingcobra.workload.consortium;

/** A change of the services without a new version. Only an audit can find the first two. No replica may start with the others. */
enum Hotfix {
    NONE,
    OF_ANSWERS,
    OF_STATE,
    OF_CAPACITY,
    OF_RETENTION,
    OF_GUARD,
    OF_GOVERNANCE,
    OF_UNIQUENESS,
    OF_VALUE_TYPE,
    OF_FIRST_ENTRY,
    OF_INITIAL_VALUE,
    OF_FIRST_VALUE,
    OF_LEASE_TERMS,
    OF_SETTING,
    OF_TEMPORARY_REFUSAL,
    OF_REQUESTS;

    boolean changesDeclarations() {
        return compareTo(OF_STATE) > 0;
    }
}
