package org.kingcobra.court;

import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Standing;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.court.CourtCommands.Cite;
import org.kingcobra.court.CourtCommands.ListCitations;
import org.kingcobra.court.CourtCommands.StoredCitation;

/**
 * Stores the ratings (<i>citations</i>) that court members give each other. The court derives no reputation score from
 * them. Each client that reads them computes its own, starting from the members that it trusts.
 */
final class Citations {
    private static final int CITATION_BYTES = 192;

    private record Edge(ClientId from, ClientId to) {}

    private final Members members;
    private final ServiceMap<Edge, StoredCitation> citations;

    Citations(Definition service, Members members) {
        this.members = members;
        citations = service.map("citations", Edge.class, StoredCitation.class);
        service.action(Cite.class, this::cite);
        service.publicly()
                .query(
                        ListCitations.class,
                        query -> query.after()
                                .map(last -> citations.after(new Edge(last.from(), last.to())))
                                .orElse(citations)
                                .values()
                                .limit(CourtLimits.LISTED_CITATIONS)
                                .toList());
        service.on(
                Members.MembershipChanged.class,
                (change, call) -> citations.withPrefix(change.key()).clear());
    }

    private void cite(Cite cite, Invocation call) {
        ClientId key = cite.key();
        Standing standing = members.standing(call.client());
        call.require(standing != Standing.SUSPENDED, CourtStatus.SUSPENDED);
        call.require(standing == Standing.GOOD, CourtStatus.NOT_A_MEMBER, CourtReason.CITATION_NEEDS_BOND.with());
        call.require(!key.equals(call.client()), CourtStatus.CITES_ITSELF);
        Edge edge = new Edge(call.client(), key);
        citations.remove(edge);
        if (cite.rating() != 0) {
            call.require(
                    citations.withPrefix(call.client()).size() < CourtLimits.CITATIONS_PER_MEMBER,
                    CourtStatus.TOO_MANY_CITATIONS,
                    CourtReason.CITATIONS_FULL.with());
            call.requireQuota(CITATION_BYTES);
            citations.put(edge, new StoredCitation(call.client(), key, cite.rating(), call.now()));
        }
    }
}
