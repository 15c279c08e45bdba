package org.kingcobra.request;

import com.google.protobuf.ByteString;
import org.kingcobra.bft.service.LeasedMap;
import org.kingcobra.bft.state.Leases;

/**
 * How much the market keeps. Every lasting thing has a place, an owner and a longest time: see {@link LeasedMap}. docs/costs.md says what all of it
 * comes to in bytes.
 */
public final class MarketLimits {
    public static final int NAME_CHARACTERS = 64;
    public static final int BODY_BYTES = 4 << 10;
    /** No price is higher, so that no sum of prices overflows. */
    public static final long PRICE_MAX = 1L << 53;

    public static final long SECOND_MICROS = 1_000_000;
    public static final long HOUR_MICROS = 3_600 * SECOND_MICROS;
    public static final long DAY_MICROS = 24 * HOUR_MICROS;
    /** The longest time frame, and that of a service offered without one: money is never held for ever. */
    public static final long TIME_FRAME_MICROS_MAX = 7 * DAY_MICROS;

    /** A price stays in escrow this long after its dispute window, for the case. The ledger then refunds it. */
    public static final long CASE_MICROS_MAX = 14 * DAY_MICROS;

    /** What nobody has used for so long lapses: types, offers, topics, subscriptions, queues; and suggestions that nobody decides. */
    public static final long IDLE_MICROS = 30 * DAY_MICROS;
    /** Where all places are taken, one that was used within this time yields only to a client with more at stake. */
    public static final long GRACE_MICROS = DAY_MICROS;

    public static final int TYPES_PER_CLIENT = 64;
    public static final int TYPES = 8_192;
    public static final int OFFERS_PER_CLIENT = 64;
    public static final int OFFERS = 16_384;
    /** Offers in one answer. */
    public static final int LISTED_OFFERS = 256;

    public static final int OPEN_REQUESTS_PER_BUYER = 256;
    public static final int OPEN_REQUESTS_PER_PROVIDER = 1_024;
    public static final int OPEN_REQUESTS = 4_096;
    /** Where no more requests can be open, one that was open for less yields only to one of a higher price. */
    public static final long OPEN_REQUEST_GRACE_MICROS = HOUR_MICROS;

    public static final int COINS_PER_REQUEST = 256;
    public static final int DECLINE_REASON_CHARACTERS = 256;
    /** Message ids whose boot epoch is further ahead of agreed time are refused. */
    public static final long BOOT_AHEAD_MICROS_MAX = DAY_MICROS;
    /** Floors under the ids of forgotten requests, each shared by the buyers' nodes that hash to it. */
    public static final int FLOORS = 65_536;
    /** Closed requests are remembered so long, if no more than {@link #CLOSED_REQUESTS}. */
    public static final long CLOSED_REQUEST_MICROS = 7 * DAY_MICROS;

    public static final int CLOSED_REQUESTS = 4_096;

    public static final int TOPICS_PER_CLIENT = 64;
    public static final int TOPICS = 1_024;
    public static final int SUBSCRIPTIONS_PER_CLIENT = 256;
    public static final int SUBSCRIPTIONS = 16_384;
    /** What every topic retains, however much the others do. */
    public static final int RETAINED_MESSAGES = 256;

    public static final int RETAINED_BYTES = 32 << 10;
    /** What a message or an item of a queue is taken to occupy beside its body. */
    public static final int MESSAGE_OVERHEAD_BYTES = 128;
    /** Messages in one answer. */
    public static final int FETCH_MESSAGES = 256;

    public static final int QUEUES_PER_CLIENT = 16;
    public static final int QUEUES = 256;
    /** The largest capacity that a queue's owner may choose. */
    public static final int QUEUE_ITEMS = 4_096;
    /** What every queue has room for, however full the others are. */
    public static final int QUEUE_BYTES = 64 << 10;

    public static final int CLAIMS_PER_CLIENT = 256;
    public static final long LEASE_MICROS_MAX = HOUR_MICROS;

    public static final int SUGGESTION_CHARACTERS = 4_096;
    public static final int OPEN_SUGGESTIONS_PER_CLIENT = 16;
    public static final int OPEN_SUGGESTIONS = 512;
    public static final int DECIDED_SUGGESTIONS = 512;
    public static final int LISTED_SUGGESTIONS = 32;

    /** Twice the charge of a full market, and more. So the limits above bind first, and no client meets the storage quota. */
    static final long CAPACITY_BYTES = 1L << 30;

    private MarketLimits() {}

    /** The bytes that a message or an item counts for. */
    static int occupiedBytes(ByteString body) {
        return body.size() + MESSAGE_OVERHEAD_BYTES;
    }

    static Leases.Terms leases(int inAll, int perClient) {
        return new Leases.Terms(inAll, perClient, IDLE_MICROS, GRACE_MICROS);
    }
}
