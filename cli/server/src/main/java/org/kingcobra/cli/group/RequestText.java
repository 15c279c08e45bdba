package org.kingcobra.cli.group;

import com.google.common.base.Suppliers;
import com.google.protobuf.ByteString;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.admin.Describe;
import org.kingcobra.bft.admin.Proposal;
import org.kingcobra.bft.idempotency.IdempotencyService;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.schema.ApiSchema;
import org.kingcobra.http.internal.JsonDecoder;
import org.kingcobra.http.internal.JsonEncoder;
import org.kingcobra.http.internal.MoneyFields;

/** Converts a proposed command of a service to and from JSON, by the group's own schema. */
public final class RequestText {
    private final Supplier<ApiSchema> schema;
    private final MoneyFields money;

    /** It reads the schema once, when it first needs it. */
    public RequestText(Client client) {
        schema = Suppliers.memoize(() -> Describe.ask(client));
        money = new MoneyFields(client);
    }

    /** All that a proposal would do. */
    public String describe(Proposal proposal) {
        String id = proposal.command().id();
        return (id.isEmpty() ? "" : "under the id " + id + ", ")
                + proposal.command().request().flatMap(this::request).orElseGet(proposal.command()::toString);
    }

    ByteString encode(String name, String json, Map<String, ClientId> names) {
        ApiSchema.Entry entry = command(name)
                .orElseThrow(() -> new IllegalArgumentException(
                        "the group has no command " + SafeText.of(name) + ": see kingcobra client describe"));
        return new JsonEncoder(schema.get(), names).payload(entry, json);
    }

    /** The command's name and all its values; empty if the schema cannot read them. */
    Optional<String> request(ByteString payload) {
        return NamedRequest.decode(payload)
                .flatMap(request -> command(request.name())
                        .flatMap(entry -> JsonDecoder.decoded(schema.get(), request.body(), _ -> entry.type()))
                        .map(json -> request.name() + " " + json));
    }

    String answer(ByteString payload, Reply reply) {
        return money.answer(schema.get(), payload, reply.result())
                .orElseGet(() -> JsonDecoder.undecoded(reply.result()));
    }

    /** A request id would hide any other command in its bytes. */
    private Optional<ApiSchema.Entry> command(String name) {
        return schema.get().entries().stream()
                .filter(entry -> !entry.service().equals(IdempotencyService.NAME))
                .filter(entry ->
                        entry.kind() == ApiSchema.Kind.COMMAND && entry.name().equals(name))
                .findFirst();
    }
}
