package org.kingcobra.request;

import java.util.Optional;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.bft.service.TimerId;

/** Checks and counts problem reports (M-REQ-08), and passes them to the service that judges. */
final class Reports {
    /** The reports that a complainant has made in the window that this timer ends. */
    private record ReportWindow(int reports, TimerId end) {}

    private record ReportWindowEnd(ClientId complainant) {}

    private final RequestBook book;
    private final ServiceMap<ClientId, ReportWindow> windows;
    private final ServiceMap<TimerId, ClientId> windowsByEnd;

    Reports(Definition service, RequestBook book) {
        this.book = book;
        windows = service.map("report-windows", ClientId.class, ReportWindow.class);
        windowsByEnd = service.map("report-window-ends", TimerId.class, ClientId.class);
        service.command(Complaint.class, this::report);
        service.timer(ReportWindowEnd.class, (end, call) -> endWindow(end.complainant(), call));
    }

    private ReportId report(Complaint complaint, Invocation call) {
        Optional<ServiceRequest> request = complaint.request().map(book::require);
        call.require(!complaint.accused().equals(call.client()), MarketStatus.ACCUSES_HERSELF);
        request.ifPresent(disputed -> markReported(disputed, complaint.accused(), call));
        count(call);
        ReportId id = new ReportId(call.nextId());
        call.emit(
                new ProblemReported(id, call.client(), complaint.accused(), complaint.request(), complaint.evidence()));
        return id;
    }

    private void markReported(ServiceRequest request, ClientId accused, Invocation call) {
        boolean byBuyer = call.client().equals(request.buyer()) && accused.equals(request.provider());
        boolean byProvider = call.client().equals(request.provider()) && accused.equals(request.buyer());
        call.require(byBuyer || byProvider, MarketStatus.NOT_THE_PARTIES);
        Grievances before = request.grievances();
        call.require(
                !(byBuyer ? before.reportedByBuyer() : before.reportedByProvider()), MarketStatus.ALREADY_REPORTED);
        book.setGrievances(request.id(), before.withReport(byBuyer, request.isOpen()));
    }

    /** Lets a complainant report a request again. Nothing happens if the request is forgotten. */
    void reopen(RequestId id, ClientId complainant) {
        book.get(id)
                .ifPresent(request -> book.setGrievances(
                        id, request.grievances().withoutReport(request.buyer().equals(complainant))));
    }

    private void count(Invocation call) {
        ReportWindow window = windows.get(call.client())
                .filter(known -> call.nowMicros() < known.end().dueMicros())
                .orElseGet(() -> beginWindow(call));
        call.require(window.reports() < MarketLimits.REPORTS_PER_WINDOW, MarketStatus.QUOTA_EXHAUSTED);
        windows.put(call.client(), new ReportWindow(window.reports() + 1, window.end()));
    }

    /** If the table is full, its oldest window ends early. A crowd of keys can thus report more often, but locks out nobody. */
    private ReportWindow beginWindow(Invocation call) {
        endWindow(call.client(), call);
        if (windows.size() >= MarketLimits.REPORT_WINDOWS) {
            endWindow(windowsByEnd.first().orElseThrow().getValue(), call);
        }
        TimerId end = call.afterMicros(MarketLimits.REPORT_WINDOW_MICROS, new ReportWindowEnd(call.client()));
        windowsByEnd.put(end, call.client());
        return new ReportWindow(0, end);
    }

    private void endWindow(ClientId complainant, Invocation call) {
        windows.remove(complainant).ifPresent(window -> {
            windowsByEnd.remove(window.end());
            call.cancel(window.end());
        });
    }
}
