package org.kingcobra.cli.warehouse;

import static java.util.Objects.requireNonNull;
import static org.kingcobra.cli.warehouse.RecordColumns.NUMBER;
import static org.kingcobra.cli.warehouse.RecordColumns.TEXT;
import static org.kingcobra.cli.warehouse.RecordColumns.TIME;
import static org.kingcobra.cli.warehouse.RecordColumns.TRUTH;
import static org.kingcobra.cli.warehouse.RecordColumns.column;

import com.google.common.base.Splitter;
import com.google.common.io.Closer;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.execution.typed.StateEntry;
import org.kingcobra.bft.internal.execution.untyped.Service;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.util.wire.Leaf;
import org.kingcobra.bft.schema.ApiSchema;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.service.Declaration;
import org.kingcobra.bft.service.Services;
import org.kingcobra.cli.StandardServices;
import org.kingcobra.cli.history.AuditedCall;
import org.kingcobra.cli.history.CallDecoder;
import org.kingcobra.cli.history.DeclaredJson;
import org.kingcobra.cli.history.HistoryCommand;
import org.kingcobra.cli.table.TableWriter;
import org.kingcobra.http.internal.JsonDecoder;

/** Writes commands, events and maps as Parquet files. Their folder appears only if the whole replay succeeds. */
final class HistoryTables implements HistoryCommand.Tables {
    /** An event has no position, because a join on that column would give it the wrong command. */
    private static final String EVENT = column(NUMBER, "batch") + column(NUMBER, "ordinal") + column(TIME, "time");

    private static final String CALL = column(NUMBER, "batch")
            + column(NUMBER, "position")
            + column(TIME, "time")
            + texts("caller", "key", "party", "request_id");

    private record TypedTable(TableWriter file, List<RecordColumns> parts) {
        void write(List<@Nullable Object> row, List<String> values) {
            for (int i = 0; i < parts.size(); i++) {
                parts.get(i).append(values.get(i), row);
            }
            file.write(row);
        }
    }

    private final Path target;
    private final Path draft;
    private final List<Mount> mounts;
    private final ApiSchema schema;
    private final Map<String, ApiSchema.Entry> eventTypes = new HashMap<>();
    private final Map<String, TypedTable> typed = new HashMap<>();
    private final Closer files = Closer.create();
    private final TableWriter commands;
    private final TableWriter events;
    private long untyped;

    HistoryTables(Path target, List<Mount> mounts) throws IOException {
        this.target = target;
        this.mounts = mounts;
        schema = Services.schema(StandardServices.withClientRequests(mounts), RecordCodec.NEWEST);
        schema.entries().stream()
                .filter(entry -> entry.kind() == ApiSchema.Kind.EVENT)
                .forEach(entry -> eventTypes.put(entry.name(), entry));
        draft = Files.createTempDirectory(requireNonNull(target.toAbsolutePath().getParent()), ".tables-");
        commands = create(
                "commands",
                CALL
                        + texts("kind", "type", "request", "status", "answer")
                        + column(TRUTH, "is_repeat")
                        + column(NUMBER, "proposal"));
        events = create("events", EVENT + texts("subject", "type", "event"));
    }

    private static String texts(String... names) {
        return Arrays.stream(names).map(name -> column(TEXT, name)).collect(Collectors.joining());
    }

    private TableWriter create(String name, String columns) {
        try {
            return files.register(TableWriter.create(draft.resolve(name + ".parquet"), columns));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The table with some leading columns, and then those of an entry's one or two types. */
    private TypedTable table(String name, String leading, ApiSchema types, ApiSchema.Entry entry, List<String> roots) {
        return typed.computeIfAbsent(name, _ -> {
            List<RecordColumns> parts = new ArrayList<>(List.of(new RecordColumns(types, entry.type(), roots.get(0))));
            entry.answer().ifPresent(type -> parts.add(new RecordColumns(types, type, roots.get(1))));
            return new TypedTable(
                    create(
                            name,
                            leading + parts.stream().map(RecordColumns::columns).collect(Collectors.joining())),
                    parts);
        });
    }

    private static List<@Nullable Object> row(Object... cells) {
        List<@Nullable Object> row = new ArrayList<>();
        for (Object cell : cells) {
            row.add(cell instanceof Optional<?> optional ? optional.orElse(null) : cell);
        }
        return row;
    }

    /** The table of a command's type gets it only if it has succeeded now, so a sum there counts each effect once. */
    @Override
    public void addCall(long position, CallDecoder.Shown shown) {
        AuditedCall call = shown.call();
        Object[] leading = {
            call.batch(),
            position,
            call.signed().agreedTimeMicros(),
            call.caller(),
            call.key().toHex(),
            call.signed().caller().party(),
            call.requestId()
        };
        List<@Nullable Object> row = row(leading);
        row.addAll(row(
                shown.kind(),
                shown.type(),
                shown.request(),
                call.reply().statusName(),
                shown.answer(),
                call.isRepeat(),
                Optional.of(call.proposal()).filter(number -> number != 0)));
        commands.write(row);
        if (shown.entry().isPresent() && !shown.isQuery() && !call.isRepeat()) {
            table("command." + shown.type(), CALL, schema, shown.entry().get(), List.of("command", "answer"))
                    .write(row(leading), List.of(shown.request(), shown.answer()));
        } else if (shown.entry().isEmpty()
                && call.reply().isDone()
                && call.request().service() != CoreRequests.TAG
                && call.kind() != AuditedCall.Kind.QUERY) {
            untyped++;
        }
    }

    @Override
    public void addEvents(BatchOutcome batch, long agreedTimeMicros) {
        long ordinal = 0;
        for (BatchOutcome.Answer leaf : batch.leaves()) {
            if (leaf.topic().isPresent()) {
                List<String> topic =
                        Splitter.on('/').limit(2).splitToList(leaf.topic().get());
                Optional<String> subject = topic.stream().skip(1).findFirst();
                ByteString payload = payloadOf(leaf);
                Optional<ApiSchema.Entry> entry = Optional.ofNullable(eventTypes.get(topic.getFirst()));
                Optional<String> json = entry.flatMap(known -> JsonDecoder.decoded(schema, payload, _ -> known.type()));
                events.write(row(
                        batch.sequence(),
                        ordinal,
                        agreedTimeMicros,
                        subject,
                        topic.getFirst(),
                        json.orElseGet(() -> CallDecoder.bytes(payload))));
                if (json.isPresent()) {
                    table(
                                    "event." + topic.getFirst(),
                                    EVENT + texts("subject"),
                                    schema,
                                    entry.orElseThrow(),
                                    List.of("event"))
                            .write(row(batch.sequence(), ordinal, agreedTimeMicros, subject), List.of(json.get()));
                } else {
                    untyped++;
                }
                ordinal++;
            }
        }
    }

    private static ByteString payloadOf(BatchOutcome.Answer event) {
        try {
            return Leaf.parseFrom(event.leaf()).getEvent().getPayload();
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the executor's own leaf must parse", e);
        }
    }

    /** Adds the maps and cells of the last state, and gives the folder its name. Returns a sentence about it. */
    @Override
    public String finish(GroupState state) throws IOException {
        for (Mount mount : mounts) {
            Service service = state.activeServices().get(mount.name());
            if (service != null) {
                Map<String, Consumer<StateEntry>> writers = new HashMap<>();
                Services.declarations(mount).stream()
                        .filter(each -> each.kind() == Declaration.Kind.MAP || each.kind() == Declaration.Kind.CELL)
                        .forEach(each -> writers.put(each.name(), writerOf(mount.name(), each, state.sequence())));
                StateEntry.allOf(service)
                        .forEach(entry -> writers.getOrDefault(entry.collection(), timer -> {})
                                .accept(entry));
            }
        }
        files.close();
        Files.move(draft, target);
        return "Wrote " + (typed.size() + 2) + " tables to " + target + "."
                + (untyped == 0
                        ? ""
                        : " " + untyped
                                + " commands and events have no known type, so only commands.parquet and events.parquet hold them.");
    }

    private Consumer<StateEntry> writerOf(String service, Declaration collection, long batch) {
        DeclaredJson json = new DeclaredJson(service, collection);
        boolean isMap = collection.result().isPresent();
        TypedTable table = table(
                (isMap ? "map." : "cell.") + service + "." + collection.name(),
                column(NUMBER, "batch"),
                json.schema(),
                json.schema().entries().getFirst(),
                isMap ? List.of("key", "value") : List.of("value"));
        return entry -> table.write(row(batch), json.of(entry));
    }

    @Override
    public void close() throws IOException {
        try {
            files.close();
        } finally {
            if (Files.exists(draft)) {
                MoreFiles.deleteRecursively(draft, RecursiveDeleteOption.ALLOW_INSECURE);
            }
        }
    }
}
