package org.kingcobra.sim.internal.event;

/**
 * An observer that checks an invariant, and adds each violation to the {@link Violations} of its run.
 *
 * <p>A check gets only the events that it may judge. Nothing is promised of a Byzantine replica, so its executions and
 * states are left out. Of the sent messages a check gets those of the ordering protocol, once for all their receivers.
 */
@FunctionalInterface
public interface Check extends Observer {}
