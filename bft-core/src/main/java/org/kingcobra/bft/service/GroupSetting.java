package org.kingcobra.bft.service;

import org.apiguardian.api.API;

/** A setting that the group's authority can change. {@link Definition#groupSetting(String, String, Function)} makes it. */
@API(status = API.Status.STABLE)
public interface GroupSetting<V> {
    /**
     * The value in force. Read it in a handler. An index or a migration must not depend on it.
     *
     * @throws IllegalStateException in the service's constructor, which runs before the value is known
     */
    V get();
}
