package org.kingcobra.sim.internal.event;

/** Receives the events of a run as they happen, on the thread of the run. An observer must not change the run. */
@FunctionalInterface
public interface Observer {
    /** Handles one event. An exception ends the run. */
    void on(SimEvent event);
}
