/**
 * Groups of other libraries on loopback, for {@code kingcobra bench --only peers} and {@code kingcobra bench ycsb}.
 *
 * <p>The benchmark calls each class by reflection, through types of the JDK alone. The constructor takes a folder, one
 * port for each replica, whether answers wait for fsync, and a factory of state machines. A state machine maps a command
 * to its answer. {@code get} connects one more client, which sends a command and waits for the answer. {@code close}
 * stops clients and replicas.
 */
package org.kingcobra.peers;
