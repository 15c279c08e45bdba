package org.kingcobra.bft.service;

import org.apiguardian.api.API;

/**
 * A replicated configuration value that the group's authority (its administrators) can change at run time, without a
 * new release. Declare it with {@link Definition#groupSetting(String, String, Function)}.
 *
 * <pre>{@code
 * GroupSetting<Integer> maxPerOrder = service.groupSetting("tickets.maxPerOrder", "10", Integer::parseInt);
 * }</pre>
 *
 * <p>A setting is not thread-safe. Read it only in the service's handlers.
 *
 * @param <V> the type of the parsed value
 */
@API(status = API.Status.STABLE)
public interface GroupSetting<V> {
    /**
     * Returns the current value. An index function or a migration must not depend on it, because it can change.
     *
     * @return the result of parsing the setting's current text
     * @throws IllegalStateException if called from the service's constructor, which runs before the value is known
     */
    V get();
}
