package org.kingcobra.arbiter;

import com.google.common.collect.ImmutableList;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.kingcobra.request.RequestService;
import org.kingcobra.request.ServiceRequest;

/** What the market's records say about a disputed request, and about what the complainants claim of it. */
final class RequestFacts {
    /** The kind of exhibit that a fact is. */
    static final String KIND = "fact";

    private RequestFacts() {}

    static List<Exhibit> of(CaseFile file, RequestService market) {
        Optional<ServiceRequest> request =
                RequestSubject.request(file.charge().subject()).flatMap(market::request);
        if (request.isEmpty()) {
            return List.of();
        }
        ImmutableList.Builder<Exhibit> facts = ImmutableList.builder();
        facts.add(fact(Finding.STATES, description(request.get())));
        boolean accusesProvider = file.charge().accused().equals(request.get().provider());
        if (accusesProvider) {
            file.exhibits().stream()
                    .filter(exhibit -> exhibit.submitter()
                            .filter(file.complainants()::contains)
                            .isPresent())
                    .map(Claim::of)
                    .flatMap(Optional::stream)
                    .distinct()
                    .forEach(claim -> facts.add(fact(finding(claim, request.get()), "on the claim " + words(claim))));
        }
        return facts.build();
    }

    private static Finding finding(Claim claim, ServiceRequest request) {
        return switch (claim) {
            case NOT_ANSWERED ->
                switch (request.state()) {
                    // who complained before the deadline may have been answered since: that makes nobody a slanderer
                    case REPLIED -> request.grievances().reportedEarly() ? Finding.STATES : Finding.REFUTES;
                    // a silent provider and lost messages look the same: the benefit of the doubt (M-ARB-04)
                    case EXPIRED -> endedInTime(request) ? Finding.STATES : Finding.INDICATES;
                    case OPEN, DECLINED -> Finding.STATES;
                };
            case POOR_GOODS -> Finding.STATES;
        };
    }

    /** The market was full and gave its place to another: the provider was not late. */
    private static boolean endedInTime(ServiceRequest request) {
        return request.settlement().atMicros() < request.terms().deadlineMicros();
    }

    private static String description(ServiceRequest request) {
        return String.format(
                Locale.ROOT,
                "%s, price agreed %d, charged %d",
                words(request.state()),
                request.terms().price(),
                request.settlement().priceCharged());
    }

    private static Exhibit fact(Finding finding, String words) {
        return Exhibit.of(KIND, finding, Optional.empty(), ByteString.copyFromUtf8(words));
    }

    private static String words(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
