package org.kingcobra.http.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Splitter;
import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import com.google.protobuf.Option;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.util.Currency;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.admin.ClientRequests.PermitClient;
import org.kingcobra.bft.admin.ClientRequests.ReplaceKey;
import org.kingcobra.bft.admin.Permit.KeyRecovery;
import org.kingcobra.bft.idempotency.IdempotencyService.ExecuteOnce;
import org.kingcobra.bft.internal.request.BatchEntry;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.CoseReceipt;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.MerkleTree;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.util.wire.Attestation;
import org.kingcobra.bft.internal.util.wire.CoreCommandProto;
import org.kingcobra.bft.internal.util.wire.EnvelopeReply;
import org.kingcobra.bft.internal.util.wire.Leaf;
import org.kingcobra.bft.internal.util.wire.OperationResult;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.membership.ConfigurationChain.ChainLink;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.schema.ApiSchema;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.verify.ProofFile;
import org.kingcobra.bft.verify.Proven;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The published vectors are what this library writes and accepts. {@code .ci/renew} writes them anew. */
class RelayVectorsTest {
    private static final Path FILE = Path.of("typescript", "vectors.json");
    private static final ByteString SEED = ByteString.fromHex("07".repeat(32));
    private static final Identity CALLER = Identities.fromSeed(SEED);
    private static final long INSTANCE = -2;
    private static final long NUMBER = 3_000_000;
    private static final long MICROS = 1_800_000_000_000_000L;
    private static final int BATCH = 300;
    private static final ByteString RESULT = ByteString.copyFromUtf8("any result");
    private static final Genesis GENESIS = new Genesis(
            SEED,
            IntStream.range(0, 4).mapToObj(id -> replica(id).id()).toList(),
            Optional.of(replica(9).id()));
    private static final ConfigurationChain FIRST = ConfigurationChain.of(GENESIS);

    /** Each line has a field of {@link Spelling}, and values of which a gateway refuses some. */
    private static final String SPELLINGS = """
            at "2030-01-01T01:00:00.1+01:00" "0000-02-29t00:00:00.00001z" "2016-12-31T23:59:60Z" "2100-02-29T00:00:00Z"
            at "+1000000000-12-31T23:59:59.999999999Z" "-1000000000-01-01T00:00:00Z" "2030-01-01" 0
            span "1.5m" "-0.5ms" "30d" "-P1W" "-PT60.5S" "P1DT-1H10S" "PT9223372036854775807S" "P1M" "PT" "0.0000001ms"
            day "2028-02-29" "-0001-01-01" "2030-02-30"
            price 19.9 1e-9 "-0.00" "0.0000010" "012.50e3" "much"
            wei 7 "-01000000000000000000000" "1.5"
            id "00000000-0000-4000-8000-00000000000A" "a"
            ratio "NaN" "-Infinity" -0.0
            single 0.1 3.4028235e38 "NaN" 1e39
            tiny -128 128
            time "12:30" "00:00:10.500" "23:59:00.000" "24:00:00"
            local "2030-12-31t12:30" "+10000-01-01T00:00:00.000000001" "2030-12-31"
            opens "12:30-00:00" "12:30:00+05:45:00" "12:30"
            moment "2030-12-31T12:30:00.120+01:00" "2030-12-31T00:00z" "2030-12-31T12:30:00+18:01" "2030-12-31T12:30:00"
            year "2030" "-0001" "30"
            month "2030-12" "+10000-01" "2030-13"
            birthday "--02-29" "--02-30"
            offset "+00:00" "-08:00:30" "Europe/Zurich"
            period "P1Y0M2W" "-p1m-1d" "P0Y" "P" "P2147483648D"
            currency "CHF" "chf"
            tags ["b","","aa"] ["a","a"] {}
            sizes [256,-1,129,0]
            stock {"b":1,"aa":0,"":2,"__proto__":3} {} []
            notes {"256":"a","-1":null,"0":""}
            rates {"2030-01-01T00:00:00Z":["BLUE","RED"]} {"2030-01-01T00:00:00Z":[],"2030-01-01T01:00:00+01:00":[]}
            letter "x" "U+DFFF" "U+0041" "yz"
            letters {"U+D800":"y"}
            areas [{"key":{"radius":0.5},"value":true},{"key":{"radius":0},"value":false}]
            generated {} {"value":{"value":"00FF"}}
            """;

    public enum Color {
        RED,
        BLUE
    }

    public sealed interface Figure {}

    public record Dot() implements Figure {}

    public record Circle(double radius) implements Figure {}

    public record Sample(
            boolean flag,
            int count,
            long amount,
            String text,
            Color color,
            ByteString data,
            List<Long> numbers,
            List<String> words,
            Optional<Integer> maybe,
            Figure shape,
            Instant at,
            Duration span,
            BigDecimal price,
            char letter)
            implements Command<Long> {}

    public record Find(ClientId owner) implements Query<Long> {}

    public record Spelling(
            Optional<Instant> at,
            Optional<Duration> span,
            Optional<LocalDate> day,
            Optional<BigDecimal> price,
            Optional<BigInteger> wei,
            Optional<UUID> id,
            Optional<Double> ratio,
            Optional<Float> single,
            Optional<Byte> tiny,
            Optional<Option> generated,
            Optional<LocalTime> time,
            Optional<LocalDateTime> local,
            Optional<OffsetTime> opens,
            Optional<OffsetDateTime> moment,
            Optional<Year> year,
            Optional<YearMonth> month,
            Optional<MonthDay> birthday,
            Optional<ZoneOffset> offset,
            Optional<Period> period,
            Optional<Currency> currency,
            Set<String> tags,
            SortedSet<Integer> sizes,
            Map<String, Long> stock,
            Map<Integer, Optional<String>> notes,
            Map<Instant, Set<Color>> rates,
            Map<Circle, Boolean> areas,
            Optional<Character> letter,
            Map<Character, Character> letters)
            implements Command<Long> {}

    private final ObjectMapper json = new ObjectMapper();
    private final ObjectNode all = json.createObjectNode();

    private static Identity replica(int number) {
        return Identities.wellKnown("replica " + number);
    }

    private static String hex(ByteString bytes) {
        return HexFormat.of().formatHex(bytes.toByteArray());
    }

    @Test
    void theVectorsAreThoseOfTheLibrary() throws IOException {
        ApiSchema.Builder schema = new ApiSchema.Builder();
        Optional<RecordCodec<?>> answer = Optional.of(RecordCodec.of(Long.class));
        schema.add("samples", ApiSchema.Kind.COMMAND, 1, RecordCodec.of(Sample.class), answer);
        schema.add("samples", ApiSchema.Kind.QUERY, 1, RecordCodec.of(Find.class), answer);
        schema.add("samples", ApiSchema.Kind.COMMAND, 1, RecordCodec.of(Spelling.class), answer);
        ObjectNode trust =
                (ObjectNode) json.readTree(TrustFile.of(FIRST.groupId(), FIRST.groupId(), FIRST, schema.build()));
        trust.remove("statuses"); // A new status changes no vector.
        all.put("seed", hex(SEED)).put("result", hex(RESULT)).set("trust", trust);
        addReceipts(addRequests());
        addSpellings(schema.build());
        addKeyStatements();
        ArrayNode roots = all.putArray("roots");
        IntStream.rangeClosed(1, 20)
                .forEach(count ->
                        roots.add(hex(new MerkleTree(entries(count)).root().bytes())));

        String text = all.toPrettyString() + "\n";
        if (Boolean.getBoolean("kingcobra.renew")) {
            Files.writeString(FILE, text);
        }
        assertEquals(json.readTree(text), json.readTree(FILE.toFile()), "Clients in other languages rely on " + FILE);
    }

    private void addKeyStatements() {
        for (PermitClient permit : List.of(
                PermitClient.signedBy(CALLER, FIRST.groupId(), "acme", KeyRecovery.BY_PARTY),
                PermitClient.signedBy(CALLER, FIRST.groupId(), "", KeyRecovery.NONE))) {
            all.withArray("consents")
                    .addObject()
                    .put("key", permit.key().toHex())
                    .put("party", permit.party())
                    .put("recovery", permit.recovery().name())
                    .put("consent", hex(permit.consent()));
        }
        ReplaceKey replace = ReplaceKey.signedBy(
                CALLER, FIRST.groupId(), Identities.wellKnown("ada").id());
        all.putObject("successor")
                .put("client", replace.client().toHex())
                .put("newKey", replace.newKey().toHex())
                .put("proof", hex(replace.proof()));
    }

    private void addSpellings(ApiSchema schema) throws IOException {
        int type = schema.entries().stream()
                .filter(entry -> entry.name().equals("Spelling"))
                .findFirst()
                .orElseThrow()
                .type();
        for (String line : SPELLINGS.lines().toList()) {
            List<String> words = Splitter.on(' ').splitToList(line);
            String field = words.get(0);
            for (String given : words.subList(1, words.size())) {
                ObjectNode vector = all.withArray("spellings")
                        .addObject()
                        .put("field", field)
                        .put("given", given);
                try {
                    ByteString bytes =
                            new JsonEncoder(schema, Map.of()).encode(type, "", "{\"" + field + "\":" + given + "}");
                    assertTrue(RecordCodec.of(Spelling.class).tryDecode(bytes).isPresent(), given);
                    String answer = new JsonDecoder(schema).decode(type, bytes);
                    vector.put("bytes", hex(bytes))
                            .put("answered", json.readTree(answer).path(field).toString());
                } catch (IllegalArgumentException refused) {
                    vector.putNull("bytes");
                }
            }
        }
    }

    private static List<ByteString> entries(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> ByteString.copyFrom(new byte[] {(byte) i}))
                .toList();
    }

    private static Sample zero() {
        return new Sample(
                false,
                0,
                0,
                "",
                Color.RED,
                ByteString.EMPTY,
                List.of(),
                List.of(),
                Optional.empty(),
                new Dot(),
                Instant.EPOCH,
                Duration.ZERO,
                BigDecimal.ZERO,
                '\0');
    }

    private static Sample full() {
        return new Sample(
                true,
                -1,
                Long.MIN_VALUE,
                Character.toString(0xFEFF) + Character.toString(0x1F40D),
                Color.BLUE,
                ByteString.fromHex("00"),
                List.of(0L, Long.MAX_VALUE),
                List.of("", "a"),
                Optional.of(0),
                new Circle(0.5),
                Instant.ofEpochMilli(-1_500),
                Duration.ofMillis(-1_500),
                new BigDecimal("1.50"),
                'x');
    }

    /** Returns the first envelope. */
    private ByteString addRequests() throws IOException {
        ObjectNode command = addValue(full(), """
                {"flag":true,"count":-1,"amount":"-9223372036854775808","text":"\\ufeff\\ud83d\\udc0d","color":"BLUE",
                 "data":"00","numbers":["0","9223372036854775807"],"words":["","a"],"maybe":0,
                 "shape":{"Circle":{"radius":0.5}},"at":"1969-12-31T23:59:58.500Z",
                 "span":"PT-1.5S","price":"1.50","letter":"x"}""");
        addValue(zero(), """
                {"flag":false,"count":0,"amount":"0","text":"","color":"RED","data":"","numbers":[],"words":[],
                 "maybe":null,"shape":{"Dot":{}},"at":"1970-01-01T00:00:00Z","span":"PT0S",
                 "price":"0","letter":"\\u0000"}""");
        Find find = new Find(CALLER.id());
        ObjectNode query = addValue(find, "{\"owner\":\"" + hex(CALLER.id().key()) + "\"}");

        command.putObject("requestId").put("id", "order-17").put("firstSentMicros", MICROS);
        RecordCodec<ExecuteOnce> codec = RecordCodec.of(ExecuteOnce.class);
        ExecuteOnce once = new ExecuteOnce("order-17", NamedRequest.TAG, NamedRequest.payloadOf(full()), "", MICROS);
        ByteString first =
                addEnvelope(query, CoreRequests.TAG, CoreRequests.read(NamedRequest.TAG, NamedRequest.payloadOf(find)));
        addEnvelope(command, NamedRequest.TAG, new NamedRequest(codec.name(), codec.encode(once)).encode());
        addEnvelope(
                json.createObjectNode(),
                CoreRequests.TAG,
                CoreCommandProto.newBuilder().setMembershipStatus(true).build().toByteString());
        return first;
    }

    private ObjectNode addValue(Object value, String text) throws IOException {
        RecordCodec<Object> codec = RecordCodec.ofValue(value);
        ObjectNode vector = all.withArray("values").addObject().put("name", codec.name());
        vector.set("value", json.readTree(text));
        return vector.put("bytes", hex(codec.encode(value))).deepCopy();
    }

    private ByteString addEnvelope(ObjectNode vector, int service, ByteString payload) {
        ByteString bytes = sign(service, payload);
        all.withArray("envelopes")
                .add(vector.put("instance", Long.toUnsignedString(INSTANCE))
                        .put("number", NUMBER)
                        .put("bytes", hex(bytes)));
        return bytes;
    }

    private static ByteString sign(int service, ByteString payload) {
        return new EnvelopeSigner(FIRST.groupId(), CALLER, INSTANCE)
                .sign(NUMBER, NUMBER, List.of(new RequestedOperation(service, payload)));
    }

    /** Key 4 replaces key 0, key 5 stands by, key 6 succeeds key 1, and each replica gets a party. */
    private static ConfigurationChain changed(Map<Integer, Integer> endorsingKeys) {
        Map<Integer, Configuration.Member> members =
                new TreeMap<>(FIRST.newest().members());
        members.put(0, new Configuration.Member(replica(4).id(), "acme.example:7000", true, false, "acme"));
        members.put(
                4, new Configuration.Member(replica(5).id(), "", /* votes= */ false, /* isStandby= */ true, "acme"));
        Map<String, ClientId> parties = new TreeMap<>(Map.of("acme", replica(9).id()));
        for (int id = 1; id < 4; id++) {
            members.put(id, new Configuration.Member(replica(id).id(), "", true, false, "party-" + id));
            parties.put("party-" + id, replica(9 + id).id());
        }
        members.put(5, new Configuration.Member(replica(6).id(), "", false, false, "party-1", Optional.of(1)));
        Configuration next = new Configuration(1, members, Optional.of(Authority.ofParties(parties, 3)));
        SortedMap<Integer, ByteString> signatures = new TreeMap<>();
        endorsingKeys.forEach((id, key) -> signatures.put(id, replica(key).sign(FIRST.statement(next))));
        return FIRST.trusting(List.of(new ChainLink(next, signatures)));
    }

    private void addReceipts(ByteString envelope) {
        Answered done = new Answered(envelope, CoreStatus.DONE, ByteString.EMPTY);
        ConfigurationChain changed = changed(Map.of(1, 1, 2, 2, 3, 3));
        Map<String, ByteString> files = new LinkedHashMap<>();
        files.put("a quorum", done.file(FIRST, 0, 1, 2));
        files.put("a quorum after a change of keys", done.file(changed, 4, 1, 2));
        files.put("two signers", done.file(FIRST, 0, 1));
        files.put("one signer twice", done.file(FIRST, 0, 1, 1));
        files.put("a stranger", done.file(FIRST, 4, 1, 2));
        files.put("a standby", done.file(changed, 5, 1, 2));
        files.put("a retired key", done.file(changed, 0, 1, 2));
        files.put("a change that two have endorsed", done.file(changed(Map.of(1, 1, 2, 2)), 4, 1, 2));
        files.put("a change with a forged endorsement", done.file(changed(Map.of(0, 4, 1, 1, 2, 2)), 4, 1, 2));
        files.put("another history", new Answered(envelope, CoreStatus.DONE, SEED).file(FIRST, 0, 1, 2));
        files.put(
                "another request", new Answered(sign(1, SEED), CoreStatus.DONE, ByteString.EMPTY).file(FIRST, 0, 1, 2));
        files.put("put off", new Answered(envelope, CoreStatus.AHEAD, ByteString.EMPTY).file(FIRST, 0, 1, 2));
        files.forEach((name, file) -> {
            boolean isValid = ProofFile.verify(file, FIRST)
                    .toOptional()
                    .filter(proven -> proven instanceof Proven.Answered answered
                            && answered.historyId().equals(FIRST.groupId())
                            && answered.signers().retired().isEmpty() // A fresh answer needs a current quorum.
                            && hex(file).contains(hex(envelope)))
                    .isPresent();
            assertEquals(name.startsWith("a quorum"), isValid, name);
            all.withArray("receipts")
                    .addObject()
                    .put("name", name)
                    .put("valid", isValid)
                    .put("file", hex(file));
        });
    }

    /** The last of three entries of a batch. */
    private record Answered(ByteString envelope, CoreStatus status, ByteString historyId) {
        ByteString file(ConfigurationChain chain, int... signers) {
            boolean isDone = status == CoreStatus.DONE;
            EnvelopeReply.Builder reply = EnvelopeReply.newBuilder()
                    .setClient(CALLER.id().key())
                    .setInstance(INSTANCE)
                    .setFirstOperation(NUMBER)
                    .addResults(OperationResult.newBuilder()
                            .setEffective(isDone)
                            .setStatus(status.code())
                            .setResult(RESULT));
            ByteString leaf = Leaf.newBuilder().setReply(reply).build().toByteString();
            BatchEntry entry = new BatchEntry(
                    FIRST.groupId().bytes(), BATCH, Digest.of(envelope).bytes(), MICROS, leaf);
            MerkleTree tree = new MerkleTree(List.of(SEED, RESULT, entry.encode()));
            Attestation batch = Attestation.newBuilder()
                    .setGroup(FIRST.groupId().bytes())
                    .setSequence(BATCH)
                    .setChainHead(SEED)
                    .setRoot(tree.root().bytes())
                    .setHistory(historyId)
                    .setLeafCount(3)
                    .build();
            List<ByteString> path = Lists.transform(tree.path(2), Digest::bytes);
            List<CoseReceipt> receipts = IntStream.of(signers)
                    .mapToObj(RelayVectorsTest::replica)
                    .map(key -> new CoseReceipt(
                            key.id(), batch, 2, path, key.sign(CoseReceipt.signedBytes(key.id(), batch))))
                    .toList();
            return ProofFile.of(ProofFile.Kind.RECEIPT, chain, CoseReceipt.fileParts(envelope, entry, receipts))
                    .encode();
        }
    }
}
