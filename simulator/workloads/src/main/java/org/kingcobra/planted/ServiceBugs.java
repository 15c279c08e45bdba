package org.kingcobra.planted;

import static org.kingcobra.planted.PlantedBug.bug;

import java.util.List;

/** Bugs in the execution of batches and in the services. */
final class ServiceBugs {
    private static final String INTERNAL = "org.kingcobra.bft.internal.";
    private static final String REQUEST = "org.kingcobra.market.";
    private static final String COURT = "org.kingcobra.court.";

    private ServiceBugs() {}

    static List<PlantedBug> host() {
        return List.of(
                bug(
                        "forged-command-executed",
                        "an envelope's signature is required, but not verified",
                        in(
                                "request.EnvelopeCheck",
                                "return signatures.verify(form.envelope().client(), signed, form.signed().getSignature());",
                                "return !form.signed().getSignature().isEmpty();")),
                bug(
                        "false-answers-forgiven",
                        "a client does not check for answers that contradict the accepted one",
                        new Edit(
                                "org.kingcobra.bft.internal.node.client.ReplyCollector",
                                "return accepted().map(contradictions::find).orElse(List.of());",
                                "return List.of();")),
                bug(
                        "command-executed-again",
                        "the execution of an operation is not recorded",
                        in("execution.session.EnvelopeExecution", "run.ifPresent(session::remember);", "")),
                bug(
                        "floor-not-kept",
                        "a client's lower floor replaces a higher one",
                        in("execution.session.ClientSession", "if (newFloor > floor) {", "if (newFloor != floor) {")),
                bug(
                        "order-of-arrival-in-state",
                        "a state's digest follows the order in which entries came",
                        new Edit(
                                "org.kingcobra.bft.internal.storage.state.EntryPages",
                                "items.addAll(old.subList(next, position));",
                                ""),
                        new Edit(
                                "org.kingcobra.bft.internal.storage.state.EntryPages",
                                "items.addAll(old.subList(next, old.size()));",
                                "items.addAll(0, old.stream().filter(kept -> changes.stream().noneMatch(each -> each.key().equals(kept.key()))).toList());")),
                bug(
                        "snapshot-forgets-a-count",
                        "a restored replica counts envelopes from zero",
                        in("execution.session.ClientTable", "opened = Math.max(opened, restored.lastActive());", "")),
                bug(
                        "forgotten-client-acts-again",
                        "the operations of a client that was evicted from the client table can be executed again",
                        in("execution.session.ClientTable", "anybody.raiseFloor(drop(idle));", "drop(idle);")));
    }

    static List<PlantedBug> instancesAndTime() {
        return List.of(
                bug(
                        "forgotten-instance-acts-again",
                        "an instance that another instance of its key has evicted can execute its operations again",
                        in(
                                "execution.session.ClientTable",
                                "return drop(Collections.min(sessionsOf(key), IDLE_FIRST));",
                                "return 0 * drop(Collections.min(sessionsOf(key), IDLE_FIRST));")),
                bug(
                        "instances-share-a-session",
                        "all instances of a key have one floor and one set of numbers",
                        in(
                                "execution.BatchExecution",
                                "sessions.open(envelope.sender(), party);",
                                "sessions.open(org.kingcobra.bft.model.ClientInstance.sole(envelope.client()), party);")),
                bug(
                        "portal-repeats-a-command",
                        "a command that a user has signed for a portal does not spend its id",
                        in("execution.BatchExecution", "UserAdmission.spendId(user, env.state());", "")),
                bug(
                        "displaced-id-is-forgotten",
                        "a portal can repeat a command whose id later commands of its user have displaced",
                        in("execution.UserCommandIds", "return mayBeDisplaced || ", "return ")),
                bug(
                        "users-share-their-ids",
                        "the commands of other users displace the id of a user who signs slowly",
                        in(
                                "execution.UserCommandIds",
                                "return clientOfKey.apply(command.client());",
                                "return ClientId.AUTHORITY;")),
                bug(
                        "each-service-catches-up-by-itself",
                        "overdue work runs service by service, not in the order of its due times",
                        in("execution.DueWorkRunner", "due.sort(Comparator.comparingLong(Next::dueMicros));", "")),
                bug(
                        "validity-of-now",
                        "a batch is validated against the current state, not against that of one window earlier",
                        in(
                                "execution.BatchValidation",
                                "&& !state.get().wasSpentFor(sequence, valid))",
                                "&& !state.get().isSpent(valid))")),
                bug(
                        "time-of-one-clock",
                        "agreed time follows the clock that is furthest ahead",
                        new Edit(
                                "org.kingcobra.bft.internal.execution.AgreedTime",
                                "ascending[clocks.size() - 1 - new GroupSize(clocks.size()).f()]",
                                "ascending[clocks.size() - 1]")),
                bug(
                        "vote-at-old-time",
                        "a replica votes for a client's command although agreed time is old",
                        new Edit(
                                "org.kingcobra.bft.internal.order.Voting",
                                "freshness.mayVote() || !state.validation.holdsClients(batch)",
                                "freshness.mayVote() || !batch.isEmpty()")));
    }

    static List<PlantedBug> convictions() {
        return List.of(
                bug(
                        "true-reply-convicts",
                        "a reply's root and chain head are compared in the wrong order",
                        in(
                                "execution.BatchFingerprints",
                                "!= fingerprint(chainHead, root);",
                                "!= fingerprint(root, chainHead);")),
                bug(
                        "convicted-replica-leads",
                        "a membership's skipped voters take their turns as leaders",
                        new Edit(
                                "org.kingcobra.bft.internal.message.Membership",
                                "this.leaders = term.skipped().isEmpty()",
                                "this.leaders = term.skipped().size() >= 0")));
    }

    static List<PlantedBug> keys() {
        return List.of(
                bug(
                        "old-key-stays-valid",
                        "a replaced key still signs for its client",
                        in(
                                "execution.governance.PermittedClients",
                                "parties.isCurrent(key) && isAdmitted",
                                "isAdmitted")),
                bug(
                        "new-key-is-a-new-client",
                        "services see a client's current key as its id, so a retry runs again and the coins stay behind",
                        in("execution.BatchExecution", "env.state().parties.clientOf(", "env.state().parties.keyOf(")),
                bug(
                        "later-key-owns-nothing",
                        "a handler gets a later key in place of its client's id, so that client's account seems empty",
                        new Edit("org.kingcobra.bft.service.LaterKeys", "clients.getOrDefault(id, id)", "id")),
                bug(
                        "signed-request-is-translated",
                        "a later key is translated in a request that holds a key, although a signature may cover it",
                        new Edit("org.kingcobra.bft.service.LaterKeys", "holdsKey = true;", "")),
                bug(
                        "recovery-forgets-new-keys",
                        "a recovered group knows only the first key of each client",
                        in("execution.governance.PermitTable", "clientsByKey.takeOver(old.clientsByKey);", "")),
                bug(
                        "lost-permit-stops-the-repair",
                        "a request stops a replica that is still fetching the page with its sender's permit",
                        in("execution.governance.PermitTable", "isUnderRepair.getAsBoolean()", "false")));
    }

    static List<PlantedBug> coreCommands() {
        return List.of(
                bug(
                        "equal-commands-join",
                        "a governed command without an id counts for any equal proposal, so a late one approves the next",
                        in(
                                "execution.governance.Approvals",
                                "!command.hasRequest() || !command.getId().isEmpty()",
                                "true")),
                bug(
                        "spare-approval-stays",
                        "a command uses up its own approvals only, so a spare one can later undo it",
                        in("execution.governance.Approvals", "!command.hasRequest() && isChange(other)", "false")),
                bug(
                        "rotation-without-the-old-key",
                        "a planned key rotation runs without the approval of its party, so a swapped card takes a rival's key",
                        new Edit(
                                "org.kingcobra.bft.authority.AuthorityCommands",
                                "!encoded.getLostKeyOf().equals(party)",
                                "false")),
                bug(
                        "turn-for-each-key",
                        "each key of a party has its own turn in the queues",
                        in(
                                "execution.governance.PartyKeys",
                                "partyOfSigner(key).map(this::accountOf).orElse(key)",
                                "key")),
                bug(
                        "one-queue-for-a-party",
                        "all clients of a party wait in one queue of the request pool",
                        in("execution.BatchValidation", "new Sender(account, key)", "new Sender(account, account)")),
                bug(
                        "suspended-party-keeps-its-own-key",
                        "a suspended party still calls services with its own key",
                        in("execution.BatchExecution", "CoreCommands.survivesSuspension(operation)", "isPermitted")),
                bug(
                        "party-edits-anothers-client",
                        "a party alone may permit the clients of other parties",
                        in("execution.PermitService", "isOf(party, old) || mayMove", "true")));
    }

    static List<PlantedBug> membership() {
        return List.of(
                bug(
                        "reply-of-another-history-convicts",
                        "a reply is judged without a look at its history",
                        in("execution.Convictions", "!named.equals(historyId.bytes())", "named.isEmpty()")),
                bug(
                        "convicted-standby-takes-over",
                        "a convicted standby may replace a voter",
                        in(
                                "execution.governance.Sanctions",
                                "holder.isStandby() && !sanctioned().contains(holder.key())",
                                "holder.isStandby()")),
                bug(
                        "unreachable-learner-votes",
                        "a learner asks for its vote before its peers have reached its address",
                        in("node.replica.AddressCheck", "|| isConfirmed(nowMicros);", "|| true;")),
                bug(
                        "standby-of-another-party-takes-over",
                        "a standby may replace the convicted voter of another party, and so gives its own a second vote",
                        in(
                                "execution.governance.Sanctions",
                                "partyOf(voter).equals(partyOf(newest().replicaIdOf(member)))",
                                "true"),
                        new Edit("org.kingcobra.bft.membership.Configuration", "voting.add(party)", "true")),
                bug(
                        "old-announcement-returns",
                        "a leader can bring back an announcement that its replica has replaced",
                        in("execution.CoreCommands", "!isLatest(command) || !announced", "!announced")));
    }

    static List<PlantedBug> services() {
        return List.of(
                bug(
                        "one-sensor-too-few-agrees",
                        "a point is fused although only faulty readings may cover it",
                        new Edit(
                                "org.kingcobra.fusion.FusionParameters",
                                "return sensors - tau;",
                                "return sensors - tau - 1;")),
                bug(
                        "reading-beyond-the-others-is-broken",
                        "a reading that extends beyond the agreed interval counts as missing it",
                        new Edit(
                                "org.kingcobra.fusion.service.SensorStatistics",
                                "boolean isBroken = scratch.isDisjointFromRegions(reading.lo(), reading.hi());",
                                "boolean isBroken = !others.contains(reading);")),
                bug(
                        "held-value-is-new-evidence",
                        "each copy of a held value changes the scores",
                        new Edit("org.kingcobra.fusion.service.Readings", "value.heldSince().orElse(time)", "time")));
    }

    /** Bugs in the services' deadlines and escrows. */
    static List<PlantedBug> deadlines() {
        return List.of(
                bug(
                        "queue-place-not-given-back",
                        "an acknowledged item still counts against its queue's capacity",
                        new Edit(REQUEST + "QueueStore", "leased--;", "")),
                bug(
                        "claimed-item-lost",
                        "an item that was claimed and not acknowledged does not come back",
                        new Edit(REQUEST + "QueueStore", "putBack(delivery, call);", "remove(delivery.number);")),
                bug(
                        "late-answer-takes-effect",
                        "the answer to a job runs although its delivery has ended",
                        new Edit(REQUEST + "Queues", "if (isHeld) {", "if (true) {")),
                bug(
                        "subscriptions-share-a-position",
                        "the subscriptions of one client to a topic have one position, so each misses messages",
                        new Edit(REQUEST + "Subscriptions", "name.isEmpty() ? topic : topic + \"/\" + name", "topic")),
                bug(
                        "customer-counts-as-staff",
                        "a customer uses a queue or a topic without a grant",
                        new Edit(REQUEST + "Rights", "reader.isStaffOf(owner)", "!reader.isInOpenGroup()")),
                bug(
                        "customer-reads-unguarded-events",
                        "a customer reads the events that their service has neither guarded nor declared public",
                        new Edit(
                                "org.kingcobra.bft.service.EventGuards",
                                "!isPrivate(topic) || !reader.isCustomer()",
                                "true")),
                bug(
                        "late-retry-runs-again",
                        "a command runs again once the outcome of its request id has expired",
                        new Edit(
                                "org.kingcobra.bft.idempotency.OutcomeStore",
                                "burial.add(",
                                "outcomes.write(slot, stored, null); java.util.List.of(")),
                bug(
                        "message-expires-early",
                        "a topic deletes its messages before their retention has passed",
                        new Edit(
                                REQUEST + "TopicLog",
                                "TimeUnit.MICROSECONDS.convert(MarketLimits.DEFAULT_RETENTION)",
                                "MarketLimits.SECOND_MICROS")),
                bug(
                        "readings-of-another-epoch",
                        "a reading counts although it was signed under other rules",
                        new Edit(
                                "org.kingcobra.fusion.service.Readings",
                                "submission.rules().equals(channel.digest())",
                                "!submission.rules().bytes().isEmpty()")),
                bug(
                        "price-not-kept-until-the-deadline",
                        "the price of a request goes back to its buyer at once",
                        new Edit(REQUEST + "Payments", "long fee = terms", "close(price, call); long fee = terms")));
    }

    /** Bugs in the steps of a case. */
    static List<PlantedBug> cases() {
        return List.of(
                bug(
                        "vote-counted-twice",
                        "the lot may fall on an arbiter again, whose vote then counts for two seats",
                        new Edit(
                                COURT + "Panel",
                                ".map(Map.Entry::getValue)",
                                ".flatMap(entry -> List.of(entry.getValue(), entry.getValue()).stream())"
                                        + ".limit(Math.min(seats, roll.size()))")),
                bug(
                        "party-judges-its-own-case",
                        "the lot may fall on the seller",
                        new Edit(COURT + "Members", " && !key.equals(matter.accused())", "")),
                bug(
                        "litigant-picks-its-judges",
                        "the arbiters of a litigant's party may not sit, so it removes honest ones by signing up there",
                        new Edit(
                                COURT + "Members",
                                "!sentences.contains(key) && call.advanced().isServed(key)",
                                "!sentences.contains(key) && call.advanced().isServed(key) && (call.advanced().ownerOf(key).isEmpty()"
                                        + " || matter.sides().stream().map(call.advanced()::ownerOf).noneMatch(call.advanced().ownerOf(key)::equals))")),
                bug(
                        "absent-arbiters-lower-the-error",
                        "a panel's error applies the corrupt share only to the arbiters that can sit",
                        new Edit(COURT + "Panels", "Math.min(size, corruptMax)", "assumptions.corrupt(size)")),
                bug(
                        "seal-does-not-bind",
                        "an arbiter may reveal another vote than the one that it has sealed",
                        new Edit(
                                COURT + "CaseProcedure",
                                "orElseThrow().seal().equals(seal), CourtStatus.SEAL_MISMATCH);",
                                "orElseThrow().seal().isPresent(), CourtStatus.SEAL_MISMATCH);"),
                        new Edit(
                                COURT + "CaseProcedure",
                                "new Ballot(call.client(), seal, ",
                                "new Ballot(call.client(), open.panel().ballot(call.client()).orElseThrow().seal(), ")),
                bug(
                        "half-of-the-seats-decide",
                        "a claim is upheld by half of the seats",
                        new Edit(COURT + "Panel", "count(Vote.UPHOLD) > seats()", "count(Vote.UPHOLD) >= seats()")),
                bug(
                        "stage-never-ends",
                        "the deadline of a silent panel is extended again and again",
                        new Edit(
                                COURT + "CaseProcedure",
                                "case SEAL -> endSealing(open, call);",
                                "case SEAL -> cases.begin(open, open.awaited().isEmpty() ? Phase.REVEAL : Phase.SEAL, call);")));
    }

    /** Bugs in the consequences of a verdict. */
    static List<PlantedBug> verdicts() {
        return List.of(
                bug(
                        "fees-paid-twice",
                        "the loser's fees pay the arbiters, and also go back to the loser",
                        new Edit(
                                COURT + "Fees",
                                "Deposit deposit = take(open, litigant);",
                                "Deposit deposit = deposits.getOrDefault(new Payer(open.number(), litigant), Deposit.NONE);")),
                bug(
                        "verdict-handler-acts-for-another-client",
                        "a service gets its verdict as the client that took the last step, and could spend its coins",
                        new Edit(COURT + "ServiceDisputes", ".advanced().onBehalfOf(open.matter().claimant())", "")),
                bug(
                        "seller-paid-after-conceding",
                        "a seller that concedes a dispute gets the price",
                        new Edit(
                                COURT + "DisputeWindows",
                                "outcome.filter(Verdict.Outcome::isForClaimant)",
                                "outcome.filter(Verdict.Outcome.UPHELD::equals)")),
                bug(
                        "one-buyer-counted-twice",
                        "the test observes each trade of one buyer",
                        new Edit(COURT + "TradeSamples", "pausing.put(pair, ofAccount);", "")),
                bug(
                        "observations-out-of-order",
                        "the test takes trades as they are settled, so a buyer can save up defects",
                        new Edit(
                                COURT + "DisputeWindows",
                                "scores.settle(position, observation, call)",
                                "{ scores.settle(position, Observation.NONE, call);"
                                        + " if (observation != Observation.NONE) {"
                                        + " scores.observe(position.score(), observation == Observation.BAD, call); } }")),
                bug(
                        "suspended-seller-sells",
                        "the market gives orders to a suspended seller",
                        new Edit(
                                REQUEST + "SellerSelector",
                                "call.standing(provider) == Standing.GOOD",
                                "call.standing(provider) != Standing.UNBONDED")),
                bug(
                        "victim-convicted",
                        "the proof of a double spend convicts the receiver of the slip",
                        new Edit(COURT + "CourtService", "proof.accused(),", "promised.receiver(),")));
    }

    /** Rules under which an opponent gains by making time run out. */
    static List<PlantedBug> delays() {
        return List.of(
                bug(
                        "missing-votes-acquit",
                        "a case whose panel reaches no majority in time ends for the accused",
                        new Edit(
                                COURT + "CaseProcedure",
                                "cases.begin(open, Phase.WAITING, call);",
                                "close(open, Ending.of(Outcome.REJECTED), call);")),
                bug(
                        "delays-count-outages",
                        "an outage of the group uses up the delay of `call.afterRunningTime`",
                        in("execution.AgreedTime", "isOutage && !isManual", "false")),
                bug(
                        "kept-reading-confirms",
                        "a clock reading from before or during an outage confirms the time at which it is ordered",
                        in(
                                "execution.AgreedTime",
                                "Math.min(nextMicros, LongMath.saturatedSubtract(readingMicros, ageMicros))",
                                "nextMicros")),
                bug(
                        "one-queue-for-all",
                        "the due work of all services waits in one queue",
                        in(
                                "execution.DueWorkRunner",
                                "return spent.getOrDefault(next.owner, 0L);",
                                "return STEPS_MAX;")),
                bug(
                        "one-owner-takes-the-budget",
                        "one owner's due work may take the whole budget of a clock reading, whatever the others need",
                        in("execution.DueWorkRunner", "STEPS_MAX / spent.size()", "STEPS_MAX")));
    }

    private static Edit in(String type, String shipped, String planted) {
        return new Edit(INTERNAL + type, shipped, planted);
    }
}
