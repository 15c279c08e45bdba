package org.kingcobra.bft.internal.execution.typed;

/**
 * The next piece of one kind of work in a queue of due work. The earliest head of a queue runs first.
 *
 * @param owner the service whose queue it is. Another service may do the work for it
 * @param dueMicros the agreed time at which it runs, unless an outage or a backlog comes first
 * @param work the name of the timer, or of what else is to be done
 * @param failures how often in a row its handler has failed; 0 if it has not run, or has had only a few temporary refusals
 */
public record QueueHead(String owner, long dueMicros, String work, int failures) {}
