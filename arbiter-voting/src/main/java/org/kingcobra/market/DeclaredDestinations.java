package org.kingcobra.market;

import com.google.protobuf.ByteString;
import java.time.Duration;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.mac.Money;
import org.kingcobra.market.MessagingCommands.JoinAsConsumer;
import org.kingcobra.market.MessagingCommands.ListJoinedNames;
import org.kingcobra.market.MessagingCommands.Right;

/**
 * The market's side of {@link Jobs} and {@link ServiceTopic}.
 *
 * <p>The rule that admits a consumer is code of the owning service, which the market cannot call. So a consumer first joins: the
 * service hears that, and grants the right if its rule holds. Each later command of the consumer is delivered to the service too, whose
 * listener refuses it if the rule no longer holds.
 */
final class DeclaredDestinations {
    /** Creates the calling service's queue or topic unless it exists, and answers with its name in the market. */
    record DeclareDestination(Right right, String name) implements Command<String> {}

    /** Grants or revokes the current client's right to a queue or topic of the calling service. */
    record AdmitConsumer(Right right, String name, String type, boolean isAdmitted) implements Command<Done> {}

    /** Adds an item to a queue of the calling service after a delay. */
    record EnqueueLater(String queue, ByteString body, Duration delay) implements Command<Done> {
        EnqueueLater {
            MessagingCommands.checkBody(body);
        }
    }

    private record JoinedName(ClientId client, Right right, String type, String name) {}

    private final Rights rights;
    private final Queues queues;
    private final Topics topics;
    private final ServiceMap<JoinedName, Done> joined;

    DeclaredDestinations(Definition market, Rights rights, Queues queues, Topics topics) {
        this.rights = rights;
        this.queues = queues;
        this.topics = topics;
        Definition service = market.since(3);
        joined = service.map("joined-names", JoinedName.class, Done.class);
        Definition ofServices = service.onlyForServices(MarketStatus.NOT_THE_OWNER);
        ofServices.command(DeclareDestination.class, (declare, call) -> declare(declare.right, declare.name, call));
        ofServices.action(AdmitConsumer.class, this::admit);
        ofServices.action(EnqueueLater.class, queues::enqueueLater);
        service.action(
                JoinAsConsumer.class,
                (join, call) -> call.advanced()
                        .broadcast(new ConsumerCheck.Join(join.type(), join.hashes()).eventFor(join.right())));
        service.query(
                ListJoinedNames.class,
                (query, reader) -> joined.withPrefix(reader.client(), query.right(), query.type())
                        .keys()
                        .limit(MarketLimits.LISTED_QUEUES)
                        .map(JoinedName::name)
                        .toList());
    }

    /** The service's account owns it. The service's code bounds the number of its names, so no quota refuses one. */
    private String declare(Right right, String ownName, Invocation call) {
        MarketArguments.name("queue or topic", ownName);
        String name = Destination.declaredName(call.callerName().orElseThrow(), ownName);
        ClientId owner = Money.account(call.advanced().caller().orElseThrow());
        MarketService.onAccountOf(owner, call, () -> {
            if (right == Right.CLAIM) {
                queues.declare(name, owner, call);
            } else {
                topics.declare(name, owner);
            }
        });
        return name;
    }

    private void admit(AdmitConsumer command, Invocation call) {
        String name = declare(command.right, command.name, call);
        JoinedName key = new JoinedName(call.client(), command.right, command.type, name);
        MarketService.onAccountOf(call.client(), call, () -> {
            rights.setGranted(command.right, name, call.client(), command.isAdmitted);
            if (command.isAdmitted) {
                joined.put(key, Done.DONE);
            } else {
                joined.remove(key);
            }
        });
    }
}
