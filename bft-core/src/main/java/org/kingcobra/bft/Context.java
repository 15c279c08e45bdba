package org.kingcobra.bft;

import com.google.protobuf.ByteString;
import java.util.Optional;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.ClientId;

/** What a service may do beside changing its own state while it executes a command. */
public interface Context {
    /** A service mounted below the caller, by its class; its public methods change state within the same command. */
    <S extends Service> S service(Class<S> type);

    /**
     * What a client has at stake, in the unit of the first service below the caller that is a {@link StakeRegistry}; 0 if none is. Where
     * room is short, it goes to clients with most at stake: keys cost nothing.
     */
    default long stake(ClientId client) {
        return 0;
    }

    /**
     * Executes a payload in the service with this tag, mounted below the caller, as a command of the same client.
     * If the reply is not effective, the caller must refuse too: only that undoes what the service has changed.
     *
     * @return {@link HostStatus#UNKNOWN_SERVICE} if no such service is mounted below the caller
     */
    default Reply forward(int service, ByteString payload) {
        return Reply.refused(HostStatus.UNKNOWN_SERVICE);
    }

    /** The group's configurations, as far as they are ordered. Empty where the service runs without a group. */
    default Optional<ConfigurationChain> configurations() {
        return Optional.empty();
    }

    /** Notifies services mounted above, in mount order, before the command ends. */
    void emit(DomainEvent event);

    /** Pushes to the subscribers of a topic once the command has taken effect. */
    void publish(String topic, ByteString payload);

    /** Something that happened in one service and that services mounted above may act on within the same command. */
    interface DomainEvent {}

    /** Implemented by a service that knows what clients would lose, such as their money. See {@link Context#stake}. */
    interface StakeRegistry {
        /** Not negative; a client that splits itself into several has no more at stake in all. */
        long stake(ClientId client);
    }
}
