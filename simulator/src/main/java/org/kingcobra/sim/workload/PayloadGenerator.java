package org.kingcobra.sim.workload;

import com.google.protobuf.ByteString;
import org.apiguardian.api.API;
import org.kingcobra.sim.random.RandomStream;

/**
 * Generates the commands that simulated clients send to a {@link org.kingcobra.bft.StateMachine} under test.
 *
 * <p>The result must depend only on the arguments, so that the simulator can replay a failure. Such a stateless
 * implementation is also thread-safe.
 */
@API(status = API.Status.STABLE)
@FunctionalInterface
public interface PayloadGenerator {
    /**
     * Generates one command.
     *
     * @param client the number of the client that sends the command, starting at 0
     * @param number the position of the command among that client's commands, starting at 0
     * @param random the only source of randomness that the generator may use
     * @return the serialized command
     */
    ByteString payload(int client, int number, RandomStream random);
}
