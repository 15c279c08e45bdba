package org.kingcobra.workload.ledger;

import static java.util.Objects.requireNonNull;
import static org.kingcobra.sim.check.InvariantId.MONEY_IS_CONSERVED;

import java.time.Instant;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.Asset;
import org.kingcobra.mac.LedgerStatus;
import org.kingcobra.mac.Payment.Kind;
import org.kingcobra.workload.consortium.InvariantViolationException;

/**
 * One request and the ledger's reply. A rule first lists every reason to refuse it, and then calls {@link #accept}. The
 * ledger may give any of those reasons, and must succeed if there is none.
 */
final class LedgerStep {
    final ClientId client;
    final boolean isOfService;
    /** The time against which deadlines count. A late timer sees its due time. */
    final long nowMicros;

    final ModelReader reader;
    final LedgerView ledger;
    final Reply reply;
    private final Set<String> reasons = new TreeSet<>();
    private boolean mayLackStorage;
    private boolean needsQuota;

    /** Leaves a rule whose request was rightly refused, before the rule has changed the model. */
    static final class RightlyRefusedException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    LedgerStep(ModelReader reader, long nowMicros, Reply reply) {
        this.reader = reader;
        this.client = reader.client();
        this.isOfService = reader.isService();
        this.nowMicros = nowMicros;
        this.reply = reply;
        this.ledger = reader.ledger();
    }

    void require(boolean condition, Enum<?> reason) {
        if (!condition) {
            reasons.add(reason.name());
        }
    }

    /** The group knows the keys that it serves, and those that it has revoked. */
    void requireKnown(ClientId payee) {
        require(
                payee.equals(Cashier.ACCOUNT) || ledger.state().permits(payee) || ledger.isRevoked(payee),
                LedgerStatus.PAYEE_UNKNOWN);
    }

    /** A revoked client gets only what it is owed. */
    void requirePayee(ClientId payee) {
        requireKnown(payee);
        require(!ledger.isRevoked(payee), LedgerStatus.RECEIVER_REVOKED);
    }

    /** Returns the holder's account in the asset that the request names. */
    ModelAccount account(ClientId holder, Asset.Named<?> request) {
        return new ModelAccount(holder, asset(request));
    }

    String asset(Asset.Named<?> request) {
        require(reader.assets().defined.containsKey(request.assetName()), LedgerStatus.ASSET_UNKNOWN);
        return request.assetName();
    }

    /** A lookup by number shows only the asset that it names, unless it asks for any. */
    void requireSelected(Asset.Named<?> lookup, String found) {
        if (!lookup.assetName().equals(Asset.ANY)) {
            require(asset(lookup).equals(found), LedgerStatus.ASSETS_DIFFER);
        }
    }

    /** Returns a value without which the rule cannot go on. */
    <T> T requirePresent(@Nullable T value, Enum<?> reason) {
        if (value == null) {
            reasons.add(reason.name());
            accept();
        }
        return requireNonNull(value);
    }

    /** The request is a new payment, hold, asset or grant. No other request may be refused by a quota, and none for its cost. */
    void takesStorage(LedgerSetup setup) {
        mayBeRefusedStorage(setup);
        needsQuota = mayLackStorage;
    }

    /** Only a part of the request needs room, so it may end above the capacity. */
    void mayBeRefusedStorage(LedgerSetup setup) {
        mayLackStorage = setup.hasSmallStorage();
    }

    /** Whether a full quota would have had to refuse the request. */
    boolean needsQuota() {
        return needsQuota;
    }

    ModelAccount requireVisible(ModelAccount account) {
        require(reader.sees(account.holder(), account.asset()), CoreStatus.NOT_A_READER);
        return account;
    }

    /** This counts against the present, also in a late timer. */
    void requireReached(Instant time) {
        require(!time.isAfter(ledger.now()), CoreStatus.TIME_NOT_REACHED);
    }

    void accept() {
        if (reasons.contains(reply.statusName()) || (mayLackStorage && reply.is(CoreStatus.STORAGE_QUOTA_EXHAUSTED))) {
            throw new RightlyRefusedException();
        }
        expect("the reasons for a refusal", reasons, reply.isDone() ? Set.of() : Set.of(reply.statusName()));
    }

    /** The real answer. Rules take from it only what the ledger may choose, such as a number. */
    <R> R answer(Request<R> request) {
        accept();
        return NamedRequest.answer(request, reply).orThrow();
    }

    /** A client signs its own payments, but not those that a service makes for it. */
    Kind kind() {
        return isOfService ? Kind.PAID : Kind.SENT;
    }

    static void check(boolean holds, String template, Object... values) {
        InvariantViolationException.unless(holds, MONEY_IS_CONSERVED, template, values);
    }

    static void expect(String subject, Object expected, Object actual) {
        check(expected.equals(actual), "%s should be %s instead of %s", subject, expected, actual);
    }
}
