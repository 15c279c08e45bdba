package org.kingcobra.market;

import java.time.Duration;
import org.kingcobra.bft.service.LeasedMap;

/**
 * The limits that bound the size of the market's replicated state. docs/reference/limits-and-costs.md lists each constant
 * that has Javadoc.
 *
 * <p>A trade is charged to the storage quota of its buyer's account. Every other entry is leased: it remains until its
 * owner removes it, or until it is evicted from a full table. The size of a table limits only keys without a permit, and so
 * does each number of entries per client. The storage quota limits the others. See {@link LeasedMap}.
 */
public final class MarketLimits {
    /** The most characters in the name of a request type, a queue or a topic. */
    public static final int NAME_CHARACTERS = 64;
    /** The largest order and the largest goods, unless their request type allows up to 256 KiB. */
    public static final int BODY_BYTES = 4 << 10;
    /** The highest price, which keeps every sum of prices within a {@code long}. */
    public static final long PRICE_MAX = 1L << 53;

    public static final long SECOND_MICROS = 1_000_000;
    public static final long HOUR_MICROS = 3_600 * SECOND_MICROS;
    public static final long DAY_MICROS = 24 * HOUR_MICROS;
    /**
     * The longest time for a seller's reply. It also applies to an offer without a time frame, so money is never held
     * indefinitely.
     */
    public static final long TIME_FRAME_MICROS_MAX = 7 * DAY_MICROS;

    /** In a full table, only a client with more at stake can displace an entry that was used within this time. */
    public static final long GRACE_MICROS = DAY_MICROS;

    /** The most request types of one key without a permit. */
    public static final int TYPES_PER_CLIENT = 64;
    /** The size of the table of request types, which limits only keys without a permit. */
    public static final int TYPES = 8_192;
    /** The most offers of one key without a permit. */
    public static final int OFFERS_PER_CLIENT = 64;
    /** The size of the table of offers, which limits only keys without a permit. */
    public static final int OFFERS = 16_384;
    /** The most offers in one answer. */
    public static final int LISTED_OFFERS = 256;

    /** The most open orders of one buyer. */
    public static final int OPEN_REQUESTS_PER_BUYER = 256;

    /** The most open orders in one answer. */
    public static final int LISTED_REQUESTS = 1_024;

    /** The highest warranty, in percent of the price. */
    public static final int WARRANTY_PERCENT_MAX = 1_000;

    /** How long the number of a deleted request type cannot be defined differently, if that type allowed disputes. */
    public static final long RETIRED_TYPE_MICROS = 30 * DAY_MICROS;

    /** The most sellers that the market tries for one order. */
    public static final int SELLERS_PER_ORDER = 8;

    /** The most sellers with the same price whose quality of service the market compares for one order. */
    public static final int COMPARED_OFFERS = 8;

    /**
     * The most unsuitable offers of one party and class that the market skips for an order, if it finds a seller
     * elsewhere.
     */
    public static final int SKIPPED_OFFERS = 16;

    /**
     * The most unsuitable offers that the market skips before it refuses an order, in equal parts for the parties'
     * classes.
     */
    public static final int SKIPPED_OFFERS_AT_LAST = 512;

    /**
     * How long a seller ranks last for a buyer, after it has declined that buyer's order, let it expire, or lost a
     * dispute.
     */
    public static final long SETBACK_MICROS = HOUR_MICROS;

    /** The most request types in one answer. */
    public static final int LISTED_TYPES = 256;

    /** The most sellers that an answer names for one request type. */
    public static final int LISTED_PROVIDERS = 16;

    /** The most retained events. */
    public static final int EVENTS = 100_000;

    /** The largest size of all retained events. */
    public static final int EVENT_BYTES = 64 << 20;

    /** The most characters in a seller's reason for declining an order. */
    public static final int DECLINE_REASON_CHARACTERS = 256;
    // Message ids whose boot epoch is further ahead of agreed time are refused.
    public static final long BOOT_AHEAD_MICROS_MAX = DAY_MICROS;
    // The number of floors, which record the highest forgotten message id. Buyers' nodes with the same hash share one.
    public static final int FLOORS = 65_536;
    /** How long the market keeps a closed order, with its goods. */
    public static final long CLOSED_REQUEST_MICROS = 7 * DAY_MICROS;

    /** The most topics of one key without a permit. */
    public static final int TOPICS_PER_CLIENT = 64;
    /** The size of the table of topics, which limits only keys without a permit. */
    public static final int TOPICS = 1_024;
    /** The most subscriptions of one key without a permit. */
    public static final int SUBSCRIPTIONS_PER_CLIENT = 256;
    /** The size of the table of subscriptions, which limits only keys without a permit. */
    public static final int SUBSCRIPTIONS = 16_384;
    /** The most subscriptions whose lag one query examines. */
    public static final int EXAMINED_SUBSCRIPTIONS = 1_000;

    /** The most subscriptions in one answer, which lists those that most need attention. */
    public static final int LISTED_SUBSCRIPTIONS = 100;
    /** The largest body of a message or an item. */
    public static final int MESSAGE_BYTES = 256 << 10;

    /** How long a topic keeps a message, unless its owner chooses another time. */
    public static final Duration DEFAULT_RETENTION = Duration.ofDays(7);

    /** The longest time for which a topic can keep a message. */
    public static final Duration RETENTION_MAX = Duration.ofDays(36_500);

    /** An answer takes no further message or item once their bodies have this size. */
    public static final int PAGE_BYTES = 512 << 10;

    /** The most holders of a right in one answer. */
    public static final int LISTED_GRANTS = 1_024;

    /** The most messages in one answer. */
    public static final int FETCH_MESSAGES = 256;
    /** The most message types that one fetch may ask for. */
    public static final int FETCH_TYPES = 16;

    /** The most queues of one key without a permit. */
    public static final int QUEUES_PER_CLIENT = 16;
    /** The size of the table of queues, which limits only keys without a permit. */
    public static final int QUEUES = 256;
    /** The largest capacity, in items, that a queue's owner may choose. */
    public static final int QUEUE_ITEMS = Integer.MAX_VALUE;

    /** The most queues in one answer. */
    public static final int LISTED_QUEUES = 100;

    /** The most items that one command claims or names. */
    public static final int BATCH_ITEMS = 256;

    /** An item becomes a dead letter after this many failed deliveries, unless its queue's owner chooses another number. */
    public static final int DEFAULT_DELIVERIES = 10;

    /** The most characters of the last error that an item keeps. */
    public static final int ERROR_CHARACTERS = 512;

    /** The most claimed items that one client holds. An item that waits for a retry counts for no client. */
    public static final int CLAIMS_PER_CLIENT = 16_384;

    /** The longest lease of a claimed item. A worker can extend the lease. */
    public static final long LEASE_MICROS_MAX = HOUR_MICROS;

    /** The most characters in a suggestion. */
    public static final int SUGGESTION_CHARACTERS = 4_096;
    /** The most open suggestions of one key without a permit. */
    public static final int OPEN_SUGGESTIONS_PER_CLIENT = 16;
    /** The size of the table of open suggestions, which limits only keys without a permit. Decided suggestions are kept. */
    public static final int OPEN_SUGGESTIONS = 512;
    /** The most suggestions in one answer. */
    public static final int LISTED_SUGGESTIONS = 32;

    private MarketLimits() {}

    static LeasedMap.Terms leases(int inAll, int perClient) {
        return new LeasedMap.Terms(inAll, perClient, Long.MAX_VALUE, GRACE_MICROS, /* sparesPermitted= */ true);
    }

    /** A group records these terms with its first release, and refuses a replica that has others. */
    static LeasedMap.Terms leasesOfOffers() {
        return new LeasedMap.Terms(OFFERS, OFFERS_PER_CLIENT, Long.MAX_VALUE, GRACE_MICROS);
    }
}
