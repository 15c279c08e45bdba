package org.kingcobra.workload.market;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.untyped.NamedRequest;
import org.kingcobra.market.MarketCommands.FetchMessages;
import org.kingcobra.market.MarketCommands.MessagePage;
import org.kingcobra.market.MarketCommands.PublishMessage;
import org.kingcobra.market.MarketEvents.TopicMessage;
import org.kingcobra.market.MarketEvents.TypedMessage;
import org.kingcobra.market.MarketLimits;
import org.kingcobra.market.MarketStatus;
import org.kingcobra.workload.market.ActivityCounts.Kind;

/**
 * A reference model of the topic: one sequence of messages, which every page and every event must follow. So all subscribers with
 * the same filter see the same messages, without a loss or a duplicate.
 */
final class TopicModel {
    private record Message(long number, String type, ByteString body) {
        static Message of(TopicMessage message) {
            return new Message(message.number(), message.type(), message.body());
        }

        long bytes() {
            return (long) MarketLimits.MESSAGE_OVERHEAD_BYTES + type.length() + body.size();
        }
    }

    private record Event(String topic, Message message) {}

    private final ArrayDeque<Message> retained = new ArrayDeque<>();
    private final ArrayDeque<Event> unheard = new ArrayDeque<>();
    private final List<String> wrong = new ArrayList<>();
    private final ActivityCounts tally;
    private long nextNumber = 1;

    TopicModel(ActivityCounts tally) {
        this.tally = tally;
    }

    void answered(ByteString payload, Reply reply) {
        NamedRequest.decode(payload, PublishMessage.class)
                .ifPresent(command ->
                        NamedRequest.answer(command, reply).value().ifPresent(number -> published(command, number)));
        NamedRequest.decode(payload, FetchMessages.class)
                .ifPresent(command -> fetched(command, NamedRequest.answer(command, reply)));
    }

    private void published(PublishMessage command, long number) {
        if (number != nextNumber) {
            wrong.add("a message has got the number " + number + " instead of " + nextNumber);
        }
        Message message = new Message(nextNumber++, command.type(), command.body());
        retained.add(message);
        while (retained.size() > MarketLimits.RETAINED_MESSAGES
                || retained.stream().mapToLong(Message::bytes).sum() > MarketLimits.RETAINED_BYTES) {
            retained.remove();
        }
        unheard.add(new Event(NamedRequest.topic(TopicMessage.class, command.topic()), message));
        if (!command.type().isEmpty()) {
            unheard.add(
                    new Event(NamedRequest.topic(TypedMessage.class, command.topic() + "/" + command.type()), message));
        }
    }

    private void fetched(FetchMessages command, Answer<MessagePage> reply) {
        boolean isRetained = command.fromNumber() >= nextNumber - retained.size();
        if (isRetained ? reply.is(MarketStatus.MESSAGE_NO_LONGER_RETAINED) : reply.isDone()) {
            wrong.add(command + " gets " + reply + ", and " + retained.size() + " messages before " + nextNumber
                    + " are retained");
        } else if (reply.isDone()) {
            List<Message> expected = retained.stream()
                    .filter(message -> message.number() >= command.fromNumber())
                    .filter(message ->
                            command.types().isEmpty() || command.types().contains(message.type()))
                    .limit(command.most())
                    .toList();
            MessagePage page = reply.orThrow();
            if (page.nextNumber() != nextNumber
                    || !page.messages().stream().map(Message::of).toList().equals(expected)) {
                wrong.add(command + " gets " + page + " instead of " + expected + " before " + nextNumber);
            }
            if (!expected.isEmpty()
                    && expected.get(expected.size() - 1).number() >= command.fromNumber() + expected.size()) {
                tally.count(Kind.FILTERED_PAGES);
            }
        }
    }

    /** The market has published an event with a message. */
    void heard(String topic, TopicMessage message) {
        Event heard = new Event(topic, Message.of(message));
        Event expected = unheard.poll();
        if (!heard.equals(expected)) {
            wrong.add("the market has published " + heard + " instead of " + expected);
        }
    }

    /** The wrong answers and events since the last call. */
    List<String> takeWrong() {
        List<String> taken = List.copyOf(wrong);
        wrong.clear();
        return taken;
    }
}
