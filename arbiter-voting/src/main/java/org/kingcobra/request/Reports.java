package org.kingcobra.request;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.Optional;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.bft.state.ReplicatedCell;
import org.kingcobra.bft.state.ReplicatedMap;
import org.kingcobra.bft.state.StateSpace;
import org.kingcobra.request.wire.Number;
import org.kingcobra.request.wire.WindowState;

/** Problem reports (M-REQ-08): checked for form, counted, and passed on to the service that judges. */
final class Reports {
    private final RequestBook book;
    private final ReplicatedCell<Long> reported;
    private final ReplicatedMap<ClientId, ReportWindow> windows;
    private final Agenda<ClientId> ends;

    Reports(StateSpace state, RequestBook book) {
        this.book = book;
        reported = state.cell("reports", Codec.LONG, 0L);
        windows = state.map("report-windows", Codec.CLIENT, ReportWindow.CODEC);
        ends = new Agenda<>(state, "report-window-ends", Codec.CLIENT);
    }

    Reply report(Call call, Complaint complaint) {
        Optional<MarketStatus> refusal = refusal(call.client(), complaint);
        if (refusal.isPresent()) {
            return Reply.refused(refusal.get());
        }
        Optional<ReportWindow> known = windows.get(call.client());
        ReportWindow window = known.orElse(ReportWindow.from(call.nowMicros())).at(call.nowMicros());
        if (!window.hasRoom()) {
            return Reply.refused(MarketStatus.QUOTA_EXHAUSTED);
        }
        known.ifPresent(old -> ends.remove(old.endMicros(), call.client()));
        windows.put(call.client(), window.oneMore());
        ends.add(window.endMicros(), call.client());
        if (windows.size() > MarketLimits.REPORT_WINDOWS) {
            ends.first()
                    .ifPresent(this::forget); // who pays for keys with commands may report more often, and locks out
            // nobody
        }
        complaint.request().flatMap(book::get).ifPresent(request -> {
            boolean byBuyer = request.buyer().equals(call.client());
            book.told(request.told(request.grievances().withReport(byBuyer, request.isOpen())));
        });
        ReportId id = new ReportId(reported.get() + 1);
        reported.set(id.number());
        call.context()
                .emit(new ProblemReported(
                        id, call.client(), complaint.accused(), complaint.request(), complaint.evidence()));
        return Reply.done(Number.newBuilder().setNumber(id.number()).build().toByteString());
    }

    /** Lets a complainant report a request again; nothing to do if it is forgotten. */
    void reopen(RequestId id, ClientId complainant) {
        book.get(id).ifPresent(request -> {
            boolean byBuyer = request.buyer().equals(complainant);
            book.told(request.told(request.grievances().withoutReport(byBuyer)));
        });
    }

    /** Forgets windows that have ended, a bounded number at a time. */
    void forgetEnded(long nowMicros) {
        for (int i = 0; i < MarketLimits.DUE_PER_ADVANCE; i++) {
            Optional<Due<ClientId>> ended = ends.first().filter(due -> due.atMicros() <= nowMicros);
            if (ended.isEmpty()) {
                return;
            }
            forget(ended.get());
        }
    }

    private void forget(Due<ClientId> window) {
        ends.remove(window.atMicros(), window.subject());
        windows.remove(window.subject());
    }

    private Optional<MarketStatus> refusal(ClientId complainant, Complaint complaint) {
        if (complaint.request().isEmpty()) {
            return Optional.of(MarketStatus.ACCUSES_HERSELF)
                    .filter(status -> complaint.accused().equals(complainant));
        }
        Optional<ServiceRequest> request = book.get(complaint.request().get());
        if (request.isEmpty()) {
            return Optional.of(MarketStatus.REQUEST_UNKNOWN);
        }
        if (complaint.accused().equals(complainant)) {
            return Optional.of(MarketStatus.ACCUSES_HERSELF);
        }
        if (!isBetween(request.get(), complainant, complaint.accused())) {
            return Optional.of(MarketStatus.NOT_THE_PARTIES);
        }
        boolean again = complainant.equals(request.get().buyer())
                ? request.get().grievances().reportedByBuyer()
                : request.get().grievances().reportedByProvider();
        return again ? Optional.of(MarketStatus.ALREADY_REPORTED) : Optional.empty();
    }

    private static boolean isBetween(ServiceRequest request, ClientId one, ClientId other) {
        return (one.equals(request.buyer()) && other.equals(request.provider()))
                || (one.equals(request.provider()) && other.equals(request.buyer()));
    }

    /** How many problems one complainant reported since the window began. */
    record ReportWindow(long startMicros, int count) {
        static final Codec<ReportWindow> CODEC = Codec.message(
                WindowState.parser(),
                window -> WindowState.newBuilder()
                        .setStartMicros(window.startMicros)
                        .setCount(window.count)
                        .build(),
                state -> new ReportWindow(state.getStartMicros(), state.getCount()));

        ReportWindow {
            checkArgument(startMicros >= 0 && count >= 0, "expected a window of at least 0");
        }

        static ReportWindow from(long nowMicros) {
            return new ReportWindow(nowMicros, 0);
        }

        ReportWindow at(long nowMicros) {
            return nowMicros >= endMicros() ? from(nowMicros) : this;
        }

        long endMicros() {
            return Math.addExact(startMicros, MarketLimits.REPORT_WINDOW_MICROS);
        }

        boolean hasRoom() {
            return count < MarketLimits.REPORTS_PER_WINDOW;
        }

        ReportWindow oneMore() {
            return new ReportWindow(startMicros, count + 1);
        }
    }
}
