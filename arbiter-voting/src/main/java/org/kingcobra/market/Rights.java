package org.kingcobra.market;

import com.google.protobuf.ByteString;
import java.util.Optional;
import java.util.function.Function;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.MapRange;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.market.MessagingCommands.GrantRight;
import org.kingcobra.market.MessagingCommands.Grantee;
import org.kingcobra.market.MessagingCommands.ListGrantees;
import org.kingcobra.market.MessagingCommands.RevokeRight;
import org.kingcobra.market.MessagingCommands.Right;
import org.kingcobra.market.MessagingCommands.TrustOwner;

/**
 * Decides who may use a queue or a topic, and who may reuse the name of a deleted one.
 *
 * <p>A deleted name stays with its owner. Otherwise another client could create it again, receive what the former senders still send,
 * and read the events that the market has retained under that name.
 *
 * <p>A service that has created or declared a queue or topic has all rights to it, and nobody else can add to it.
 */
final class Rights {
    /**
     * The record of a name's last deletion.
     *
     * @param nextNumber no item or message of that name has had this number, or a higher one
     * @param deletions how often the name was deleted, which tells the grants of its present owner from earlier ones
     */
    private record FormerName(ClientId owner, long nextNumber, long deletions) {}

    private record GrantKey(Destination destination, long deletions, Right right, Grantee grantee) {}

    private record GrantCleanup(Destination destination, long deletions) {}

    private record TrustKey(ClientId account, String name, Right right) {}

    private final Definition service;
    private final ServiceMap<Destination, FormerName> formerNames;
    private final ServiceMap<GrantKey, Done> grants;
    private final ServiceMap<TrustKey, ClientId> trustedOwners;
    private final ServiceMap<Destination, String> creatingServices;

    Rights(Definition service) {
        this.service = service.since(2);
        formerNames = this.service.map("former-names", Destination.class, FormerName.class);
        grants = this.service.map("grants", GrantKey.class, Done.class);
        trustedOwners = service.since(3).map("trusted-owners", TrustKey.class, ClientId.class);
        creatingServices = service.since(3).map("creating-services", Destination.class, String.class);
        service.since(3).action(TrustOwner.class, this::trust);
        this.service.timer(GrantCleanup.class, this::removeGrants);
    }

    /** @param owners finds the owner of a queue or topic, or refuses because it does not exist */
    void declareRequests(Function<Destination, ClientId> owners) {
        service.action(GrantRight.class, (grant, call) -> {
            Destination destination = Destination.of(grant.name(), grant.right());
            requireManager(destination, owners.apply(destination), call);
            if (isAdding(grant.right()) || Destination.isDeclared(grant.name())) {
                refuseIfOfService(destination, MarketStatus.NOT_THE_OWNER);
            }
            call.require(isKnown(grant.grantee(), call), MarketStatus.GRANTEE_UNKNOWN);
            grants.put(key(grant.name(), grant.right(), grant.grantee()), Done.DONE);
        });
        service.action(RevokeRight.class, (revoke, call) -> {
            Destination destination = Destination.of(revoke.name(), revoke.right());
            requireManager(destination, owners.apply(destination), call);
            call.require(
                    grants.remove(key(revoke.name(), revoke.right(), revoke.grantee()))
                            .isPresent(),
                    MarketStatus.GRANT_UNKNOWN);
        });
        service.query(ListGrantees.class, (query, reader) -> {
            Destination destination = Destination.of(query.name(), query.right());
            requireInsider(destination, owners.apply(destination), reader);
            MapRange<GrantKey, Done> all = grants.withPrefix(destination, deletions(destination), query.right());
            return query.after()
                    .map(last -> all.after(key(query.name(), query.right(), last)))
                    .orElse(all)
                    .keys()
                    .limit(MarketLimits.LISTED_GRANTS)
                    .map(GrantKey::grantee)
                    .toList();
        });
    }

    private void trust(TrustOwner command, Invocation call) {
        call.require(call.isInOpenGroup() || call.isStaffOf(call.client()), MarketStatus.NOT_THE_OWNER);
        TrustKey key = new TrustKey(service.accountOf(call.client()), command.name(), command.right());
        command.owner().ifPresentOrElse(owner -> trustedOwners.put(key, owner), () -> trustedOwners.remove(key));
    }

    private static boolean isKnown(Grantee grantee, Invocation call) {
        return switch (grantee) {
            case Grantee.PartyStaff(var party) -> call.parties().containsKey(party);
            case Grantee.OneClient(var client) -> call.isKnown(client);
            case Grantee.Everybody _ -> true;
        };
    }

    private GrantKey key(String name, Right right, Grantee grantee) {
        Destination destination = Destination.of(name, right);
        return new GrantKey(destination, deletions(destination), right, grantee);
    }

    private long deletions(Destination destination) {
        return formerNames.get(destination).map(FormerName::deletions).orElse(0L);
    }

    private Optional<String> serviceOf(Destination destination) {
        return destination.declarer().or(() -> creatingServices.get(destination));
    }

    private boolean isOwningService(Destination destination, Requester reader) {
        return reader.callerName().isPresent() && reader.callerName().equals(serviceOf(destination));
    }

    private void refuseIfOfService(Destination destination, MarketStatus status) {
        serviceOf(destination).ifPresent(owner -> {
            throw new RefusedException(status, MarketReason.OWNED_BY_SERVICE.with(destination.name(), owner));
        });
    }

    private static boolean isAdding(Right right) {
        return right == Right.ENQUEUE || right == Right.PUBLISH;
    }

    /** Refuses unless the client is the owner or the key of its party, or the owning service calls. */
    void requireManager(Destination destination, ClientId owner, Invocation call) {
        call.require(call.mayView(owner) || isOwningService(destination, call), MarketStatus.NOT_THE_OWNER);
    }

    /** Whether a client is the owner, or belongs to the staff of its party. */
    static boolean isInsider(ClientId owner, Requester reader) {
        return reader.mayView(owner) || reader.isStaffOf(owner);
    }

    /** Whether a party vouches for a client. */
    boolean isOfStaff(ClientId client) {
        return service.shareOf(client, 1).isPresent() && !service.hasAllowance(client);
    }

    boolean isGranted(Right right, String name, ClientId client) {
        return grants.contains(key(name, right, new Grantee.OneClient(client)));
    }

    void setGranted(Right right, String name, ClientId client, boolean isGranted) {
        GrantKey key = key(name, right, new Grantee.OneClient(client));
        if (isGranted) {
            grants.put(key, Done.DONE);
        } else {
            grants.remove(key);
        }
    }

    /** A declared queue or topic has no staff, because its service chooses the readers. */
    boolean isInsider(Destination destination, ClientId owner, Requester reader) {
        return (Destination.isDeclared(destination.name()) ? reader.mayView(owner) : isInsider(owner, reader))
                || isOwningService(destination, reader);
    }

    void requireInsider(Destination destination, ClientId owner, Requester reader) {
        RefusedException.unless(isInsider(destination, owner, reader), MarketStatus.NOT_THE_OWNER);
    }

    boolean has(Right right, String name, ClientId owner, Requester reader) {
        Optional<String> owningService = serviceOf(Destination.of(name, right));
        if (owningService.isPresent() && (isAdding(right) || owningService.equals(reader.callerName()))) {
            return owningService.equals(reader.callerName());
        } else if (Destination.isDeclared(name)) {
            return isGranted(right, name, reader.client());
        }
        return reader.isInOpenGroup()
                || isInsider(owner, reader)
                || isGranted(right, name, reader.client())
                || grants.contains(key(name, right, new Grantee.Everybody()))
                || reader.party()
                        .filter(party -> reader.isStaffOf(reader.client()))
                        .filter(party -> grants.contains(key(name, right, new Grantee.PartyStaff(party))))
                        .isPresent();
    }

    void require(Right right, String name, ClientId owner, Requester reader) {
        if (!has(right, name, owner, reader)) {
            if (isAdding(right) || Destination.isDeclared(name)) {
                refuseIfOfService(Destination.of(name, right), MarketStatus.RIGHT_NOT_GRANTED);
            }
            throw new RefusedException(MarketStatus.RIGHT_NOT_GRANTED, MarketReason.RIGHT_MISSING.with(right, name));
        }
    }

    /** Checks the right of a command. A customer's grant does not show that the staff means to deal with that customer. */
    void requireUse(Right right, String name, ClientId owner, Invocation call) {
        require(right, name, owner, call);
        Destination destination = Destination.of(name, right);
        destination
                .declarer()
                .filter(_ -> !isOwningService(destination, call))
                .ifPresent(declarer -> call.advanced()
                        .deliver(declarer, new ConsumerCheck.Use(destination.ownName()).eventFor(right)));
        if (isCustomersAgainstStaff(owner, call)
                && !trustedOwners
                        .get(new TrustKey(service.accountOf(call.client()), name, right))
                        .equals(Optional.of(owner))) {
            throw ownedByCustomer(name, owner);
        }
    }

    private static boolean isCustomersAgainstStaff(ClientId owner, Invocation call) {
        return !owner.equals(call.client()) && call.advanced().onBehalfOf(owner).isCustomer() && !call.isCustomer();
    }

    private static RefusedException ownedByCustomer(String name, ClientId owner) {
        return new RefusedException(
                MarketStatus.NAME_TAKEN, MarketReason.OWNED_BY_CUSTOMER.with(name, owner.abbreviated()));
    }

    /** Whether a client may read the events about a name. Everybody may wait for a name that has never had an owner. */
    boolean mayListen(Right right, String name, Optional<ClientId> owner, Requester reader) {
        return owner.or(() -> formerNames.get(Destination.of(name, right)).map(FormerName::owner))
                .map(last -> has(right, name, last, reader))
                .orElse(true);
    }

    /**
     * Refuses a name that belongs to an outsider or a customer. A program that ignores "already exists" must not go on with that outsider's queue.
     *
     * @param owner its present owner, if it has one
     * @return the first number for a new queue or topic of that name
     */
    long requireAvailable(Destination destination, Optional<ClientId> owner, Invocation call) {
        if (owner.isPresent() && isCustomersAgainstStaff(owner.get(), call)) {
            throw ownedByCustomer(destination.name(), owner.get());
        }
        Optional<FormerName> former = formerNames.get(destination);
        Optional<ClientId> holder = owner.or(() -> former.map(FormerName::owner));
        call.require(
                call.isInOpenGroup()
                        || isOwningService(destination, call)
                        || holder.filter(last -> !isInsider(last, call)).isEmpty(),
                MarketStatus.NAME_TAKEN);
        return former.map(FormerName::nextNumber).orElse(1L);
    }

    /** Records the service that has created a queue or topic, if one has. */
    void created(Destination destination, Invocation call) {
        call.callerName().ifPresent(name -> creatingServices.put(destination, name));
    }

    /** Ends the grants of a deleted queue or topic, and reserves its name and its numbers unless it was never used. */
    void retire(Destination destination, ClientId owner, long nextNumber, Invocation call) {
        long deletions = deletions(destination);
        creatingServices.remove(destination);
        if (nextNumber > 1 || !grants.withPrefix(destination, deletions).isEmpty()) {
            MarketService.onAccountOf(owner, call, () -> {
                formerNames.put(destination, new FormerName(owner, nextNumber, deletions + 1));
                removeGrants(new GrantCleanup(destination, deletions), call);
            });
        }
    }

    private void removeGrants(GrantCleanup cleanup, Invocation call) {
        PageBudget budget = PageBudget.ofCleanup();
        budget.take(
                        grants.withPrefix(cleanup.destination, cleanup.deletions)
                                .keys()
                                .iterator(),
                        key -> ByteString.EMPTY)
                .forEach(grants::remove);
        if (!budget.hasRoom()) {
            call.advanced().afterRunningMicros(PageBudget.CLEANUP_PAUSE_MICROS, cleanup);
        }
    }
}
