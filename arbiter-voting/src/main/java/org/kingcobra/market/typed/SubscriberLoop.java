package org.kingcobra.market.typed;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import org.apiguardian.api.API;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.market.MarketCommands.FetchMessages;
import org.kingcobra.market.MarketCommands.MessagePage;
import org.kingcobra.market.MarketEvents.TopicMessage;
import org.kingcobra.market.MarketLimits;
import org.kingcobra.market.MarketStatus;
import org.kingcobra.market.MessagingCommands.OpenedSubscription;
import org.kingcobra.market.MessagingCommands.StorePosition;

/**
 * The logic of a {@link Subscriber}, without threads or a clock. It fetches a page, passes it to the handler, and stores the position.
 * After an empty page, only an event causes another fetch.
 *
 * <p>This class is thread-safe.
 */
@API(status = API.Status.INTERNAL)
public final class SubscriberLoop extends ConsumerLoop {
    /** A handler that keeps failing is logged again after this many ticks. */
    private static final int QUIET_TICKS = 60;

    /** A call of the handler, and the position after its success. */
    private record Step(HandlerRun.Body body, long nextNumber) {}

    private final OpenedSubscription subscription;
    private final Subscriber.Handler handler;
    private final Executor handlers;
    private final HandlerRun run = new HandlerRun();

    private long next;
    private long stored;
    private long retryTick;
    private long quietUntilTick;
    private boolean mayHaveMessages;
    private boolean isAsking;
    private boolean isHandling;
    private boolean isAborted;

    /** @param handlers runs each task at once */
    public SubscriberLoop(
            Client client, OpenedSubscription subscription, Subscriber.Handler handler, Executor handlers) {
        super(
                client,
                Subscriber.class,
                "The subscriber " + (subscription.subscription() + " of the topic ").stripLeading()
                        + subscription.topic());
        this.subscription = subscription;
        this.handler = handler;
        this.handlers = handlers;
        next = subscription.nextNumber();
        stored = next;
    }

    /** Begins to fetch messages. It throws as {@link Client#on} does. */
    public void start() {
        listen(TopicMessage.class, subscription.topic(), () -> mayHaveMessages = true);
    }

    synchronized boolean isRunning() {
        return !isStopping();
    }

    @Override
    void onTick() {}

    @Override
    void interruptHandlers() {
        isAborted = true;
        run.interrupt();
    }

    @Override
    boolean hasRunningHandlers() {
        return isHandling;
    }

    @Override
    void decide() {
        if (isAsking || isPaused() || (isHandling && !isAborted)) {
            return;
        }
        if (next != stored) {
            store(next);
        } else if (mayHaveMessages && !isStopping() && ticks() >= retryTick) {
            isAsking = true;
            mayHaveMessages = false;
            FetchMessages fetch = new FetchMessages(
                    subscription.topic(),
                    next,
                    MarketLimits.FETCH_MESSAGES,
                    Set.of(),
                    subscription.subscription(),
                    subscription.token());
            exchange(fetch, this::fetched, this::askAgain);
        }
    }

    private void store(long position) {
        isAsking = true;
        exchange(
                new StorePosition(subscription.topic(), position, subscription.subscription(), subscription.token()),
                answer -> {
                    if (answer.isDone()) {
                        isAsking = false;
                        stored = position;
                    } else {
                        refused(answer);
                    }
                },
                this::askAgain);
    }

    private void askAgain() {
        isAsking = false;
        mayHaveMessages = true;
    }

    private void refused(Answer<?> answer) {
        askAgain();
        if (answer.is(MarketStatus.SUBSCRIPTION_TAKEN_OVER)) {
            log.error(
                    "{} stops, because another one has opened its subscription. If both need every message, give each its own name",
                    label);
            stored = next;
            beginStop();
        } else {
            pauseAfter(answer);
        }
    }

    private void fetched(Answer<MessagePage> answer) {
        if (answer.is(MarketStatus.MESSAGE_NO_LONGER_RETAINED)) {
            long from = next;
            long oldest = Long.parseLong(answer.explanation());
            begin(List.of(new Step(() -> handler.onLost(subscription.topic(), from, oldest), oldest)));
        } else if (answer.isDone()) {
            begin(answer.orThrow().messages().stream()
                    .map(message -> new Step(() -> handler.handle(message), message.number() + 1))
                    .toList());
        } else {
            refused(answer);
        }
    }

    private void begin(List<Step> steps) {
        isAsking = false;
        if (!steps.isEmpty() && !isStopping()) {
            isHandling = true;
            mayHaveMessages = true;
            act(() -> handlers.execute(() -> handle(steps)));
        }
    }

    private void handle(List<Step> steps) {
        for (int i = 0; i < steps.size() && isRunning(); i++) {
            Step step = steps.get(i);
            Optional<Throwable> failure = run.call(step.body);
            synchronized (this) {
                if (failure.isPresent()) {
                    failed(failure.get());
                    break;
                }
                next = step.nextNumber;
                quietUntilTick = 0;
            }
        }
        update(() -> isHandling = false);
    }

    private void failed(Throwable failure) {
        retryTick = ticks() + 1;
        if (ticks() >= quietUntilTick && !isAborted) {
            quietUntilTick = ticks() + QUIET_TICKS;
            log.warn("{} has failed at message {}, and keeps trying", label, next, failure);
        }
    }
}
