package org.kingcobra.bft.internal.text;

import com.google.common.base.Enums;
import com.google.common.base.Throwables;
import java.lang.constant.Constable;
import org.kingcobra.bft.model.Reason;

/** The explanations of bft-core. Sentences may be reworded freely, but names and arguments are signed, and never change. */
public enum CoreReason implements Reason {
    // Approvals
    APPROVALS_SO_FAR("proposal {0} has {1} of {2} approvals"),
    OTHER_CONFIGURATION("the command is for configuration {0}, and the newest is {1}"),
    NO_SUCH_PROPOSAL("no open proposal has this number and this command: see kingcobra govern pending"),
    ID_HAS_RUN("proposal {0} has already run under this id, with a different command or with an answer that"
            + " is no longer stored: a new decision needs a new id"),
    ALREADY_APPROVED("this key has approved the same command as proposal {0}, which is still open: complete or retract"
            + " that one, or give a further decision its own id"),
    INVALID_PROPOSAL_ID("expected an id of at most 128 printable ASCII characters without spaces"),
    TOO_MANY_APPROVALS(
            "this key has {0} open approvals: ask the other key holders to approve those proposals, or retract"
                    + " them"),
    PROPOSAL_TOO_LARGE("expected a command of at most {0} bytes: propose it in parts"),

    // Decoding a request
    CONSTRAINT_VIOLATED("{0} violates the constraint {1}"),
    INVALID_REQUEST("the request is not a valid {0} in version {1} of {2}"),
    INVALID_ENCODING("check its encoding"),
    CONSTRUCTOR_FAILED("the constructor of {0} rejects its fields"),
    INVALID_FIELD_ORDER("check the numbers and the order of the fields of {0}"),
    INVALID_FIELD("check the field {0} of {1}"),
    LATER_KEY("{0} is a later key of a client: use that client's id here, {1}"),
    LATER_KEY_IN_SIGNED_REQUEST(
            "{0} is a later key of a client, and a request that holds a key may be signed: use that client's id, {1},"
                    + " and sign again"),
    UNKNOWN_CLIENT(
            "{0} is no client of this group: check the id, or permit it first. A command names a future key as a ClientKey"),
    FIELD_ERASED(
            "this program's version of {0} lacks the field {1}, and could erase a stored value: upgrade the program,"
                    + " send that field in its JSON, or mark the field as @Omittable in the service"),
    INVALID_NAMED_REQUEST("expected a NamedRequest"),
    INVALID_PAGE_NUMBER("expected the number of a page"),
    UNNAMED_REQUEST("expected a named request, as Client.call sends it"),
    NOT_A_QUERY("{0} is a command"),
    GROUP_TYPES("{0} has these types in the group:\n{1}"),
    ANSWER_TYPES("the answer has these types in the group:\n{1}"),
    HANDLERS_ONLY("only a service's handler may send this request"),

    // Typed services
    NO_HANDLER("no active service handles {0}"),
    NO_HANDLER_FOR_INVALID_NAME("no active service handles this name"),
    WORK_LIMIT(
            "one command, query or timer may take at most {0} steps of work, which is about 10,000 small writes or a scan"
                    + " of 50,000 small entries: split the work into chunks, as docs/how-to/run-bulk-jobs.md shows"),

    // Storage and events
    COMMAND_NOT_PUBLIC("customers cannot send {0}, because its handler has not asked who calls: check call.client(),"
            + " or declare it through service.guardedBy(...) or service.publicly()"),
    QUERY_NOT_PUBLIC("customers cannot ask {0}, because its handler has not asked who reads: let it take a Requester"
            + " and check reader.client(), or declare it with service.publicly().query(...)"),
    EXPLANATION_NOT_PUBLIC("customers get no details, because the handler of {0} has refused before it asked who calls:"
            + " let it ask first, or declare it through service.publicly()"),
    SETTINGS_NOT_PUBLIC(
            "customers cannot list the settings of {0}: return those that they need from a query of service.publicly()"),
    EVENT_NOT_PUBLIC("customers cannot read {0}: declare it with a guard, or with service.publicly().event(...)"),
    TIME_LOST(
            "a disaster recovery has lost this time, so an earlier answer may have differed: ask for a time before or after it"),
    UNDECLARED_EVENTS("{0} declares none of these events: declare them with service.event(...)"),
    NO_SINGLE_PUBLISHER(
            "expected one active service that declares this event, found {0}: declare it with service.event(...), or"
                    + " name the service in an EventFollower"),
    REQUEST_IDS_FULL("this key's request ids fill its part of the storage: repeat the command later, under the same id,"
            + " or change requestIdBytes or requestIdSeconds with kingcobra govern set"),
    TOPIC_TOO_LONG("expected an event whose name and subject take at most {0} bytes: use a shorter subject"),
    RETAINED_EVENTS_FULL(
            "this party has published its share of the retained events: wait for the next period, or retain more in a new version"),
    RETAINED_EVENTS_OF_CLIENT_FULL("this client has published the events that its allowance gives it: wait for the next"
            + " period, or ask its party to raise the allowance with kingcobra govern allowance"),
    INDEX_BUILDING("the index {0} is incomplete: try again later, or repair the entries that the replicas log"),
    MAP_KEY_TOO_LONG("a key of {0} takes {1} bytes, and the limit is {2}: use a shorter one, or its digest"),
    ALLOWANCE_FULL(
            "this client has reached its storage allowance of {0} bytes: remove entries, or ask its party to raise"
                    + " the allowance with kingcobra govern allowance"),
    ALLOWANCE_IN_SERVICE_FULL(
            "this client has reached the {0} bytes that its allowance gives it in this service: remove"
                    + " entries, or ask its party to raise the allowance with kingcobra govern allowance"),
    SHARE_FULL(
            "the party {0} has reached its storage share of {1} bytes, and kingcobra status shows which service stores most:"
                    + " the party can remove entries, and the parties together can change storedMebibytesMax, storageWeights or that"
                    + " service's retention with kingcobra govern set"),
    SHARE_IN_SERVICE_FULL(
            "the party {0} has reached its share of {1} bytes in this service: it can remove entries, and the"
                    + " parties together can raise the service's capacity, or change storageWeights with kingcobra govern set"),
    PLACES_OF_CLIENT_TAKEN(
            "this client has all {0} places that its allowance gives it: give one up, or ask its party to raise"
                    + " the allowance with kingcobra govern allowance"),
    PLACES_OF_PARTY_TAKEN(
            "the party {0} has all {1} places of its share: it can revoke a client that holds some, and the"
                    + " parties together can change storageWeights with kingcobra govern set"),
    INVALID_WEIGHTS("expected one weight from 1 to {0} for each party, as in {1}"),
    INVALID_ALLOWANCE("expected an allowance of at least {0} bytes, or 0 for the default"),
    TOO_MANY_CLIENTS_NAMED("expected at most {0} clients: ask for the others in a further query"),
    CLIENT_STORAGE_FULL("storage quota exceeded: this client would hold {0} bytes, with {1} left free"),
    SERVICE_CAPACITY_REACHED(
            "the service's storage is full: remove entries, or raise the service's capacity in a new version"),
    GROUP_CAPACITY_REACHED(
            "the group's storage is full, and kingcobra status shows which service stores most: remove its entries,"
                    + " shorten its retention, or give the"
                    + " replicas a larger heap and raise storedMebibytesMax with kingcobra govern set or ReplicaGroup.changeSetting"),
    NET_EVENT("event {0}.{1}"),
    PARTY_HAS_NOT_LEFT("expected a party that has left the group"),
    NO_SUCH_MAP("expected a typed service and one of its maps [{0}]; other maps cannot be freed"),
    PARTY_SUSPENDED("this key's party is suspended: ask the other parties for 'kingcobra govern suspend --lift PARTY'"),
    ALREADY_SUSPENDED("{0} is suspended already"),
    NOT_SUSPENDED("{0} is not suspended"),

    // Settings and versions
    SETTING_FIXED("{0} is fixed: a later version of the service must declare it with a parser"),
    NO_SUCH_SETTING("the service has no such setting: choose one of {0}"),
    SETTING_TOO_LONG("the value is too long: use at most {0} characters"),
    SETTING_REJECTED("the service rejects this value of {0}: use a value like '{1}'"),
    SETTING_IS_NO_DURATION("expected a positive duration of at most {0}, with the unit d, h, m or s, such as 90d"),
    SETTING_OUT_OF_RANGE("the service rejects this value: use a whole number from {0} to {1}"),
    SETTING_BELOW_MINIMUM("{0} must be at least {1}, because no later change undoes the harm of a mistyped value:"
            + " check its unit, where m means minutes. A test may write test: before the value"),
    UNKNOWN_SETTING("no service has a changeable setting of this name: check its spelling, and the mounted services"),
    SETTING_NEEDS_PROPOSAL("several keys govern this group, so its replicas cannot change a setting:"
            + " propose the change with GroupAuthority.proposeRequest"),
    STORAGE_LIMIT_LOWERED("the storage limit can only grow: use at least {0}, or recover into a smaller group"),
    HEAP_TOO_SMALL("{0} MiB of storage need a heap of {1} MiB and a data folder for each replica, and the replicas {2}"
            + " have not announced that much: restart them with a larger -Xmx, or replace them"),
    ANNOUNCEMENT_TOO_LARGE("expected an announcement of at most {0} bytes"),
    INVALID_ANNOUNCEMENT("expected services by ascending tag, each with a digest and ascending versions"),
    VERSION_TOO_LOW("expected a version from {0}, got {1}: a service cannot be downgraded"),
    VERSION_NOT_ANNOUNCED("fewer than {0} voters have announced version {1} of the service with tag {2}: upgrade more"
            + " replicas first"),

    // Core commands
    SECOND_ENDORSEMENT("expected one endorsement a batch"),
    STALE_CONFIRMATION("expected the voter's latest operation"),
    EMPTY_CORE_COMMAND("expected a clock reading, a rejoin or a read"),
    INVALID_CORE_COMMAND("expected a CoreCommandProto"),
    INVALID_RECALL("expected the numbers of one envelope, below those of the recall's envelope"),
    PARTY_KEYS_ONLY("only a party's own key may ask this, or for a query a key with the role VIEWER"),
    KEY_OF_A_CLIENT("the replica's key is that of a client: generate a new one"),
    EMPTY_AUTHORITY_COMMAND("expected a command of the authority"),
    INVALID_LIFT("expected a public key, and a reason of 1 to {0} bytes"),
    NOT_CONVICTED("the key is not convicted"),
    STALE_ANNOUNCEMENT("expected the latest operation, and one announcement a batch"),
    RESERVED_NONCE("expected a random nonce"),
    INVALID_NONCE_SIZE("expected a nonce of {0} bytes, got {1}"),
    REJOIN_ABOVE_FLOOR("expected the floor at the number of a rejoin, so that no earlier one comes back"),

    // Accusations
    EVIDENCE_TOO_LARGE("expected evidence of at most {0} bytes"),
    VOTES_OF_OTHER_HISTORY("the votes belong to a different history"),
    VOTES_PROVE_NOTHING("the signed votes do not prove a fault"),
    INVALID_SIGNED_REPLY("expected a signed reply"),
    REPLY_OF_NO_MEMBER("the reply is not signed by a current member"),
    REPLY_OF_OTHER_HISTORY("the reply belongs to a different history"),
    REPLY_TOO_OLD("the reply is too old: it must be from one of the last {0} batches"),
    REPLY_AFTER_BREAKER("batch {0} closely follows a circuit breaker, of which a correct replica may have heard late"),
    BREAKER_OPEN(
            "the handler {0} of the service {1} has hung, exhausted the heap or the stack, or failed in its database in batch {2}, so the group does not run it"
                    + " for this request. Ask the group's administrators to fix the service, or to lift the circuit breaker"),
    QUERY_DECLINED(
            "this query has hung, overflowed the stack or failed in its database on this replica, which now runs it only if it is ordered"),
    REPLY_IS_CORRECT("the replica has signed the correct results of batch {0}"),
    ACCUSED_HAS_LEFT("the key has left the group"),
    ALREADY_CONVICTED("the key is convicted already"),
    CONVICTION_LIFTED("the authority has lifted the key's conviction since that batch"),
    INVALID_KEY_LIST("expected at most {0} public keys"),
    NO_VOTER_TO_REPLACE("no convicted voter waits for this standby"),
    STANDBY_BEHIND("the standby has not caught up"),

    // Permits
    INVALID_CONSENT("the key has not signed a consent for this group, party and key recovery: ask its holder for one"),
    INVALID_KEY_PROOF("the new key has not signed a proof for this group and the client's id, which is its first key"),
    KEY_OF_OTHER_PARTY("the key belongs to another party: generate a new one"),
    INVALID_USER_REQUEST("expected a request that the user has signed for this group and portal: check its signer"),
    KEY_REPLACED(
            "this key has been replaced: use the client's current key, or have the party replace that one if it is a thief's"),
    KEY_NOT_NEW("the group has seen the new key before: generate another one"),
    GOVERNING_KEY("the key belongs to the group: replace it with 'kingcobra govern renew', 'authority' or 'replace'"),
    CLIENT_REVOKED(
            "this client was revoked, and a sign-up does not end that: its party, or a recovery registrar for a customer,"
                    + " can run kingcobra govern reinstate"),
    CLIENT_BANNED("the parties have banned this client: only a proposal can permit it again"),
    RECOVERY_IS_FIXED("this client has chosen the key recovery {0}, which cannot change: sign the consent with that"),
    RECOVERY_NOT_AGREED("the client has not agreed that its party may replace its key: only its current key can"),
    TOO_MANY_REPLACEMENTS(
            "this client has replaced its key {0} times, which is the limit: ask its party, or use a new client"),
    NOT_A_REGISTRAR("only a party or one of its registrars may add a client of that party"),
    NOT_A_RECOVERY_REGISTRAR(
            "only the client's party may do this, or a recovery registrar of that party if the client is a customer"),
    READ_ONLY_KEY("a key with the role VIEWER can only read: send commands with another key"),
    CLIENTS_ONLY("a service cannot send this command: let the client send it"),
    KEY_OF_THE_GROUP("the key belongs to the group: generate a new one"),
    INVALID_KEY_SIZE("expected a public key of 32 bytes, got {0}"),
    CLIENT_NOT_LISTED("client {0} is not on the list"),

    // Membership changes
    INVALID_CHANGE("expected a valid change: add, remove, replace or move a replica, or specify a new authority"),
    LAST_VOTER("the group would have no voter: add another replica first"),
    SECOND_VOTE("{0} would get a second vote: replace its replica, or add a standby"),
    REPLICA_WITHOUT_PARTY(
            "replica {0} would belong to no current party: specify one (--party), or remove it with its" + " party"),
    NO_VOTE_TO_HAND_OVER(
            "replica {0} has no vote to hand over: specify a voter, or remove the replica and add another"),
    ENDORSEMENT_NOT_NEEDED("no proposal lacks this endorsement"),
    REPLICA_OF_OTHER_PARTY("replica {0} is run by {1}: specify that party, or choose another replica"),
    PARTIES_NOT_NAMED("the command does not list the current parties, so its approvers cannot see what it changes:"
            + " propose it again"),
    AUTHORITY_KEY_TAKEN("key {0} belongs to a client, another party or the group: generate a new one"),
    FORMER_PARTY(
            "{0} is the name of a former party, whose clients and coins the new one would get: choose another name, or use"
                    + " govern admit --returning if the same organization returns"),
    LOST_KEY_NOT_REPLACED(
            "the command declares a party's key lost or stolen, but does not replace it: make a card with a new key"),
    TOO_MANY_REPLICA_CHANGES(
            "a command may change each replica only once, and at most one voter: change the others first"),
    UNRELATED_REPLICA_CHANGE(
            "the command may change only the replicas of a party that joins, leaves or rotates its key"),
    LOWER_F_WITHOUT_REMOVAL("a lower f can be allowed only together with a removal"),
    DUPLICATE_REPLICA_KEY("two replicas have the same key: generate a separate key for each"),
    KEY_OF_A_REPLICA("key {0} is or was a replica's: generate a new one"),
    NO_SUCH_PARTY("expected one of the parties [{0}]"),
    REPLICA_ID_TAKEN(
            "replica id {0} is taken: choose a free one, or correct that replica with 'govern move' or 'remove'"),
    NO_SUCH_REPLICA("the group has no replica {0}"),
    ADDRESS_MISSING("expected an address to move to"),
    KEY_USED_BEFORE("the group has used key {0} before. If it comes from an old card, ask that party for its new one."
            + " If you have repeated a change, it is done: run 'govern refresh'."
            + " To correct an address, run 'govern move'. Otherwise generate a new key"),
    LOWER_F_NOT_ALLOWED("the group would tolerate {0} faults instead of {1}: allow a lower f explicitly"),
    INVALID_PARTY_NAME("expected the name of a party"),
    INVALID_ADDRESS("expected an address of at most {0} visible ASCII characters"),
    INVALID_REPLICA_ID("expected a replica id from 0 to {0}, got {1}"),
    INVALID_AUTHORITY_SIZE("expected 1 to {0} keys for the authority, got {1}"),
    DUPLICATE_AUTHORITY_KEY("expected each key of the authority once"),
    INVALID_THRESHOLD("expected a threshold from 1 to {0}, got {1}"),
    INVALID_PARTY_NAMES(
            "expected a different party for each key, named by at most 32 lower-case letters, digits and hyphens"),
    THRESHOLD_BELOW_MAJORITY("the threshold is too low: it must be a majority of the parties"),
    PARTY_WITHOUT_KEY("expected a key for each party"),
    ;

    private final String sentence;

    CoreReason(String sentence) {
        this.sentence = sentence;
    }

    @Override
    public String sentence() {
        return sentence;
    }

    /** Replaces the signed forms of these reasons by their sentences, for a message that no replica signs. */
    public static String render(String text) {
        return SignedForm.render(
                text, name -> Enums.getIfPresent(CoreReason.class, name).toJavaUtil());
    }

    /** Like {@code checkArgument}, for a check that runs both in a user's program and inside a replicated command. */
    public void check(boolean condition, Constable... arguments) {
        if (!condition) {
            throw new FailedCheck(with(arguments));
        }
    }

    /** The signed form of the {@link #check} that caused a failure. Any other failure gets this reason, and never its message. */
    public String orCauseOf(Throwable failure) {
        return Throwables.getRootCause(failure) instanceof FailedCheck check ? check.signed : with();
    }

    private static final class FailedCheck extends IllegalArgumentException {
        private final String signed;

        FailedCheck(String signed) {
            super(render(signed));
            this.signed = signed;
        }
    }
}
