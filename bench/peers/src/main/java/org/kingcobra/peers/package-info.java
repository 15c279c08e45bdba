/**
 * Runs Raft libraries on the loopback interface, as baselines for {@code kingcobra bench --only peers} and
 * {@code kingcobra bench ycsb}.
 *
 * <p>{@link RatisGroup} starts Apache Ratis, and {@link JraftGroup} starts SOFAJRaft. The benchmark loads these classes
 * by reflection, so their contract uses only JDK types:
 *
 * <ul>
 *   <li>The constructor takes a folder, one port per replica, whether replies wait for fsync, and a factory of state
 *       machines. A state machine is a function from a command to its reply.
 *   <li>{@code get} connects a new client, which sends a command and blocks until the reply arrives.
 *   <li>{@code close} stops all clients and replicas.
 * </ul>
 *
 * <p>{@link ActiveMqQueue} is the baseline of {@code kingcobra bench --only requests}. Its constructor takes a folder and a port.
 * Its clients are producers, and {@code getAsLong} counts the consumed items.
 */
package org.kingcobra.peers;
