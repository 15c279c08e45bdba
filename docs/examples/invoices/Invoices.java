import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.GroupSetting;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceMap;

/**
 * A registry in which no invoice is financed twice. Only its supplier and the bank that it was offered to can read it.
 */
public final class Invoices {
    public record Id(String supplier, String number) {}

    public record Invoice(Id id, long amount, String bank, boolean financed) {}

    public record Offer(String number, long amount, String bank) implements Command<Invoice> {}

    /** It names the amount, because the supplier may offer the invoice again after the bank has read it. */
    public record Finance(Id id, long amount) implements Command<Invoice> {}

    public record Annul(Id id) implements Command<Invoice> {}

    public record Show(Id id) implements Query<Invoice> {}

    public record Changed(Invoice invoice) {}

    public enum Refusal {
        NO_PARTY,
        AMOUNT_OUT_OF_RANGE,
        NOT_YOURS,
        OTHER_AMOUNT,
        FINANCED_ALREADY
    }

    private final ServiceMap<Id, Invoice> invoices;
    private final GroupSetting<Long> amountMax;

    public Invoices(Definition service) {
        amountMax = service.groupSetting("invoices.amountMax", "1000000", Long::parseLong);
        invoices = service.map("invoices", Id.class, Invoice.class);
        service.command(Offer.class, this::offer);
        service.command(Finance.class, this::finance);
        service.query(Show.class, (show, reader) -> visible(show.id(), reader));
        service.governed().command(Annul.class, this::annul);
        service.event(Changed.class, (party, reader) -> reader.isOf(party));
        service.retainEvents(1_000_000, 1 << 30, Duration.ofHours(24));
        // Version 2 goes here.
    }

    private Invoice offer(Offer offer, Invocation call) {
        Id id = new Id(call.party().orElseThrow(() -> new RefusedException(Refusal.NO_PARTY)), offer.number());
        call.require(call.parties().containsKey(offer.bank()), Refusal.NO_PARTY);
        call.require(offer.amount() > 0 && offer.amount() <= amountMax.get(), Refusal.AMOUNT_OUT_OF_RANGE);
        call.require(invoices.get(id).filter(Invoice::financed).isEmpty(), Refusal.FINANCED_ALREADY);
        return store(new Invoice(id, offer.amount(), offer.bank(), false), call);
    }

    private Invoice finance(Finance finance, Invocation call) {
        Invoice invoice = visible(finance.id(), call);
        call.require(call.isOf(invoice.bank()), Refusal.NOT_YOURS);
        call.require(!invoice.financed(), Refusal.FINANCED_ALREADY);
        call.require(invoice.amount() == finance.amount(), Refusal.OTHER_AMOUNT);
        return store(new Invoice(invoice.id(), invoice.amount(), invoice.bank(), true), call);
    }

    /** Takes a financing back. No party can do that alone. */
    private Invoice annul(Annul annul, Invocation call) {
        Invoice invoice = invoices.require(annul.id(), Refusal.NOT_YOURS);
        return store(new Invoice(invoice.id(), invoice.amount(), invoice.bank(), false), call);
    }

    /** Another party's invoice gets the same refusal as a missing one, so that nobody learns which exist. */
    private Invoice visible(Id id, Requester reader) {
        Optional<Invoice> own = invoices.get(id).filter(it -> reader.isOf(id.supplier()) || reader.isOf(it.bank()));
        return own.orElseThrow(() -> new RefusedException(Refusal.NOT_YOURS));
    }

    private Invoice store(Invoice invoice, Invocation call) {
        invoices.put(invoice.id(), invoice);
        for (String party : List.of(invoice.id().supplier(), invoice.bank())) {
            call.publish(party, new Changed(invoice));
        }
        return invoice;
    }
}
