package org.kingcobra.cli.client;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.Stack;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Receipt;
import org.kingcobra.bft.admin.ClientRequests.PermitClient;
import org.kingcobra.bft.admin.Permit.KeyRecovery;
import org.kingcobra.bft.events.EventFollower;
import org.kingcobra.bft.events.EventPage;
import org.kingcobra.bft.internal.text.ByteOrderMark;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.OutputFile;
import org.kingcobra.cli.Subcommand;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.group.GovernCommand;
import org.kingcobra.console.ConsoleReader;
import org.kingcobra.court.Verdict;
import org.kingcobra.market.OrderTerms;
import org.kingcobra.market.SizeLimits;
import org.kingcobra.market.TypeId;
import org.kingcobra.market.typed.TypedMarket;
import picocli.CommandLine.Command;
import picocli.CommandLine.IModelTransformer;
import picocli.CommandLine.IParameterConsumer;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

@Command(
        name = "client",
        modelTransformer = ClientCommand.VerbList.class,
        description = "Sends one command or query to a running group, and prints the answer. Use it to call your own"
                + " services with JSON, to use the standard services, or to create a client key.",
        footerHeading = "%nCommands:%n")
public final class ClientCommand extends Subcommand {
    private static final int INPUT_BYTES_MAX = 4 << 20;

    @Mixin
    private ConnectionOptions connection;

    @Option(
            names = "--id",
            paramLabel = "ID",
            description = "a request id (idempotency key): if you repeat the command with the same id, it takes effect"
                    + " only once")
    private @Nullable String id;

    @Option(
            names = "--receipt",
            paramLabel = "FILE",
            description = "also save a receipt to this file: a signed proof of the answer, which anybody can check with"
                    + " 'kingcobra verify'")
    private @Nullable Path receipt;

    @Option(names = "--count", paramLabel = "N", description = "with watch: exit after N events (default: no limit)")
    private long count = Long.MAX_VALUE;

    @Option(
            names = "--loss-max",
            paramLabel = "AMOUNT",
            description = "with sell: sell only while the lost and locked warranties total at most this amount"
                    + " (required if the type allows disputes)")
    private Optional<Long> lossMax = Optional.empty();

    @Option(
            names = "--warranty",
            paramLabel = "PERCENT",
            description = "with sell: the warranty to lock for each reply, in percent of the price (default: 200)")
    private int warrantyPercent = OrderTerms.DEFAULT_WARRANTY_PERCENT;

    @Option(
            names = "--concurrency",
            paramLabel = "N",
            description = "with sell: run the program for up to N orders at once (default: 1)")
    private int concurrency = 1;

    @Option(
            names = "--input",
            paramLabel = "FILE",
            description =
                    "read the last argument, such as TEXT or JSON, from this UTF-8 file. Use it for text that is too"
                            + " long for a command line")
    private @Nullable Path input;

    @Option(
            names = "--recoverable",
            description =
                    "with key NAME PARTY: agree that the party can replace this key if it is lost. In a group of one"
                            + " owner, PARTY is 'authority'")
    private boolean isRecoverable;

    @Parameters(
            arity = "1..*",
            paramLabel = "WORD",
            parameterConsumer = Words.class,
            description = "one of the commands listed below, followed by its arguments")
    private List<String> words = List.of();

    @Override
    public Integer call() throws IOException {
        if (input != null) {
            words = Stream.concat(words.stream(), Stream.of(textOf(input))).toList();
        }
        String first = words.getFirst();
        boolean isSingle = first.equals(TextCommand.IN) || Verb.named(first).isPresent();
        refuseUnless(isSingle && !first.equals(Verb.DESCRIBE.word()), "a single command or query", "--receipt");
        refuseUnless(isSingle, "a single command", "--id");
        refuseUnless(first.equals("watch"), "watch", "--count");
        refuseUnless(first.equals("sell"), "sell", "--loss-max", "--warranty", "--concurrency");
        if (isRecoverable && !(words.getFirst().equals("key") && words.size() == 3)) {
            throw new UsageException("--recoverable belongs to a consent: expected key NAME PARTY");
        } else if (words.getFirst().equals("key")) {
            return key();
        }
        connection.preferOwnKey(
                /* onlyReads= */ Set.of("renew", "watch", "schema").contains(words.getFirst()));
        if (words.getFirst().equals("renew")) {
            return connected(client -> renew(client.client()));
        }
        if (words.getFirst().equals("watch") || words.equals(List.of("schema"))) {
            return connected(this::watchOrPrintSchema);
        }
        if (words.getFirst().equals("await") || words.getFirst().equals("sell")) {
            if (connection.signer == null) {
                throw new UsageException("no signing key was specified for " + words.getFirst() + ": add --as NAME");
            }
            return connected(this::awaitOrSell);
        }
        // Without a key, the group's own schema decides whether the request is a query.
        TextCommand command = checked(
                first.equals(Verb.CALL.word()) && connection.signer == null
                        ? Stream.concat(
                                        Stream.of(Verb.QUERY.word()),
                                        words.stream().skip(1))
                                .toList()
                        : words);
        Verb verb = command.verb();
        connection.preferOwnKey(verb.isQuery());
        Path file = receipt;
        if (file != null) {
            OutputFile.check(file);
        }
        return connection.connected(EnumSet.of(verb), client -> {
            if ((verb == Verb.CASES || verb == Verb.VERDICTS) && ConsoleReader.hasPartialView(client.client())) {
                warn("partial view: this key sees only the cases that concern it or its clients");
            }
            return file == null
                    ? print(verb, client.execute(command, Optional.ofNullable(id)))
                    : printAndSave(verb, client.executeWithReceipt(command, Optional.ofNullable(id)), file);
        });
    }

    private void refuseUnless(boolean isUsed, String user, String... options) {
        for (String option : options) {
            if (!isUsed && spec().commandLine().getParseResult().hasMatchedOption(option)) {
                throw new UsageException(option + " needs " + user + ", got " + SafeText.of(words.getFirst()));
            }
        }
    }

    static String textOf(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            ByteString text = ByteString.copyFrom(in.readNBytes(INPUT_BYTES_MAX + 1));
            UsageException.check(
                    text.size() <= INPUT_BYTES_MAX, "invalid --input: expected at most " + INPUT_BYTES_MAX + " bytes");
            UsageException.check(
                    text.isValidUtf8(), "invalid --input: the file is not in UTF-8; save it in that encoding");
            return ByteOrderMark.strip(text.toStringUtf8()).replaceFirst("\\r?\\n\\z", "");
        } catch (IOException e) {
            throw new UsageException("cannot read --input (" + e + "): specify a readable file");
        }
    }

    /** Runs a command that is not a {@link Verb}, and reports its wrong arguments and its refusal as for a verb. */
    private int connected(ConnectionOptions.Work work) throws IOException {
        return connection.connected(Set.of(), client -> {
            try {
                return work.run(client);
            } catch (IllegalArgumentException e) {
                throw new UsageException(String.valueOf(e.getMessage()));
            } catch (Interpreter.RefusedException e) {
                return print(Verb.DESCRIBE, new TextReply(TextReply.Kind.REFUSED, String.valueOf(e.getMessage())));
            }
        });
    }

    /** The answer is printed first, because it is valid even if its receipt cannot be saved. */
    private int printAndSave(Verb verb, TextClient.Recorded recorded, Path file) {
        int status = print(verb, recorded.reply());
        Optional<Receipt<ByteString>> gathered = recorded.receipts().last();
        String obstacle = recorded.receipts().obstacle();
        if (gathered.isPresent()) {
            try {
                OutputFile.write(file, gathered.get().file().toByteArray());
                warn("wrote the receipt of batch " + gathered.get().sequence() + " to " + file);
                return status;
            } catch (UsageException e) {
                obstacle = String.valueOf(e.getMessage());
            }
        }
        warn("no receipt was saved: " + obstacle);
        return status == ExitCode.OK ? ExitCode.GROUP_FAILED : status;
    }

    private int renew(Client client) {
        try {
            checkArgument(
                    words.size() == 3 && !Files.exists(Path.of(words.get(2))),
                    "wrong arguments: expected renew RECEIPT NEW, where NEW does not exist");
            Optional<ByteString> renewed = client.renewReceipt(VerifyCommand.read(Path.of(words.get(1))));
            if (renewed.isPresent()) {
                OutputFile.write(Path.of(words.get(2)), renewed.get().toByteArray());
                return ExitCode.OK;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        warn(
                "too few replicas have signed it. They are busy, or their histories lack its batch, or it is forged: check it with kingcobra history --receipt");
        return ExitCode.UNPROVEN;
    }

    private int watchOrPrintSchema(TextClient client) {
        if (words.get(0).equals("watch")) {
            checkArgument(words.size() == 2 || words.size() == 3, "wrong arguments: expected watch EVENT [SUBJECT]");
            checkArgument(count >= 1, "invalid --count: expected at least 1");
            watch(client.interpreter().typed(), words.get(1), words.size() == 3 ? words.get(2) : "");
        } else {
            out().print(client.interpreter().typed().protoFile());
        }
        return ExitCode.OK;
    }

    private int awaitOrSell(TextClient client) {
        List<String> arguments = words.subList(1, words.size());
        if (words.getFirst().equals("sell")) {
            return sell(client.client(), arguments);
        }
        checkArgument(arguments.size() == 1, "wrong arguments: expected await CASE");
        long number = CourtVerbs.caseNumber(arguments);
        CourtVerbs court = client.interpreter().court();
        court.openCase(number).ifPresent(row -> err().println("kingcobra: waiting for the verdict of " + row));
        Verdict verdict = Interpreter.value(court.litigant().untilVerdict(number));
        return print(Verb.VERDICTS, new TextReply(TextReply.Kind.OK, court.row(verdict)));
    }

    /** Answers each order with a program's output, and contests each dispute. */
    private int sell(Client client, List<String> arguments) {
        checkArgument(arguments.size() > 3, "wrong arguments: expected sell TYPE PRICE SECONDS PROGRAM...");
        checkArgument(
                ExternalProgram.exists(arguments.get(3)),
                "cannot run %s: specify an executable file",
                arguments.get(3));
        TypeId type = Interpreter.type(arguments);
        long price = Interpreter.number("a price", arguments.get(1), 0);
        Duration timeFrame = Duration.ofSeconds(Interpreter.number("a time frame in seconds", arguments.get(2), 1));
        ExternalProgram program = new ExternalProgram(arguments.subList(3, arguments.size()), timeFrame);
        TypedMarket market = new TypedMarket(client);
        Client.Subscription selling = Interpreter.value(lossMax.map(market::withLossMax)
                .orElse(market)
                .withConcurrency(concurrency)
                .withWarrantyPercent(warrantyPercent)
                .serveBytes(type, price, timeFrame, order -> program.run(order, SizeLimits.BYTES_MAX)));
        try (selling) {
            warn("selling " + type + " for " + price);
            return untilInterrupted();
        }
    }

    /** Prints a line for each event, until there were enough or the output is closed. */
    private void watch(TypedVerbs typed, String name, String subject) {
        try (EventFollower<ByteString> follower = typed.follower(name, subject)) {
            follower.seekToNewest();
            var unusedAsItIsEmpty = follower.next();
            warn("watching " + name);
            for (long printed = 0; ; ) {
                for (EventPage.Event<ByteString> event : follower.next().events()) {
                    out().print(typed.event(name, event.value()) + "\n");
                    if (out().checkError() || ++printed >= count) { // The check also flushes.
                        return;
                    }
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Detects usage errors before the connection is made. */
    private TextCommand checked(List<String> given) {
        TextCommand command = UsageException.checked("", () -> TextCommand.of(given));
        Verb verb = command.verb();
        boolean isOwnBalance = command.arguments().isEmpty() && (verb == Verb.BALANCE || verb == Verb.BALANCES);
        if ((isOwnBalance || !verb.isQuery()) && connection.signer == null) {
            throw new UsageException(verb.word() + " requires a signing key: add --as NAME");
        }
        return command;
    }

    private int print(Verb verb, TextReply reply) {
        return switch (reply.kind()) {
            case OK -> {
                reply.text().lines().forEach(row -> out().print(row + "\n"));
                if (!reply.remark().isEmpty()) {
                    warn(reply.remark());
                } else if (verb == Verb.DISPUTE) {
                    warn("run await with this case's number, to help select its arbiters and to see the verdict");
                }
                yield ExitCode.OK;
            }
            case INVALID -> throw new UsageException(reply.text());
            case PENDING -> {
                err().println("kingcobra: nothing has changed yet: " + reply.text()
                        + ". The other key holders approve it with kingcobra govern approve NUMBER");
                yield ExitCode.APPROVALS_NEEDED;
            }
            case REFUSED, NOT_YET, FAILED -> {
                err().println("kingcobra: " + reply);
                yield ExitCode.FOUND_WRONG;
            }
            case UNKNOWN, FORGOTTEN -> {
                err().println("kingcobra: " + reply.text());
                if (!verb.isQuery()) {
                    err().println("The command may still take effect. "
                            + (id == null
                                    ? "Check before you repeat it. Only a command with --id is safe to repeat."
                                    : "Repeat it with the same --id."));
                }
                yield ExitCode.GROUP_FAILED;
            }
        };
    }

    /** Prints a public key, and perhaps its consent to a party. For a new name, it writes a key file first. */
    private int key() throws IOException {
        if (words.size() < 2 || words.size() > 3 || !AddressBook.isName(words.get(1))) {
            throw new UsageException(
                    "wrong arguments: expected key NAME [PARTY], with a name of at most 63 letters, digits and hyphens");
        }
        String name = words.get(1);
        GroupConfig config = connection.config();
        Optional<Digest> statement =
                words.size() == 2 ? Optional.empty() : Optional.of(consentTo(words.get(2), config));
        Closeable lock = connection.lock(config.keyFolder(), ".names.lock");
        try (lock) {
            ClientId named = config.keys().names().get(name);
            if (named == null && !config.keys().has(name)) {
                config.saveIdentity(name, Identities.generate());
                err().println("wrote " + config.keyFile(name));
                config.keys().passwordWarning(name).ifPresent(this::warn);
            }
            Identity identity = ConnectionOptions.identity(config, name);
            ClientId key = identity.id();
            statement.ifPresent(_ -> warn(
                    isRecoverable
                            ? "with this consent, the party can replace the key, and so take all that the client owns"
                            : "without --recoverable, all that the client owns is lost if this key is lost"));
            if (!key.equals(named)) {
                config.keys().saveName(name, key);
            }
            String consent = statement
                    .map(identity::sign)
                    .map(signature -> ":" + HexFormat.of().formatHex(signature.toByteArray()))
                    .orElse("");
            show(key.toHex() + consent + (isRecoverable ? GovernCommand.RECOVERABLE : ""));
        }
        return ExitCode.OK;
    }

    private Digest consentTo(String party, GroupConfig config) {
        Collection<String> parties = config.chain().newest().parties().values();
        Collection<String> choices = parties.isEmpty() ? List.of(GroupConfig.AUTHORITY) : parties;
        UsageException.check(choices.contains(party), "unknown party: expected one of " + choices);
        return PermitClient.statement(
                config.genesis().groupId(),
                parties.isEmpty() ? "" : party,
                isRecoverable ? KeyRecovery.BY_PARTY : KeyRecovery.NONE);
    }

    /** Collects the words. A script may pass any text as one word, so a word that is a whole option must not stand in for it. */
    static final class Words implements IParameterConsumer {
        @Override
        @SuppressWarnings("JdkObsolete") // picocli passes a Stack.
        public void consumeParameters(Stack<String> rest, ArgSpec parameter, CommandSpec command) {
            List<String> words = Stream.concat(
                            ((ClientCommand) command.userObject()).words.stream(), Stream.of(rest.pop()))
                    .toList();
            parameter.setValue(words);
            List<String> all = command.commandLine().getParseResult().originalArgs();
            boolean isText = TextCommand.textIndex(words).equals(Optional.of(words.size()));
            String option =
                    "(?s)--help|--version|-[hV]" + (isText ? "|--[a-z-]+=.*" + (rest.size() == 1 ? "|--" : "") : "");
            if (words.size() > 1
                    && !rest.isEmpty()
                    && rest.peek().matches(option)
                    && !all.subList(0, all.size() - rest.size()).contains("--")) {
                throw new ParameterException(
                        command.commandLine(),
                        SafeText.of(rest.peek())
                                + " could be an option or an argument: put options before the command, and -- before such text");
            }
        }
    }

    /** Lists the verbs at the end of the help. */
    static final class VerbList implements IModelTransformer {
        @Override
        public CommandSpec transform(CommandSpec command) {
            Stream<String> key = Stream.of(
                    Verb.help("in ASSET COMMAND...", "use another asset than coin, as in: in EUR send 950 bob"),
                    Verb.help("sell TYPE PRICE SECONDS PROG...", "run a program for each order, and contest disputes"),
                    Verb.help("await CASE", "take part in a case, appeal if lost, print the verdict"),
                    Verb.help("watch EVENT [SUBJECT]", "print a typed service's events as JSON"),
                    Verb.help("renew RECEIPT NEW", "have an old receipt signed with the current keys"),
                    Verb.help("schema", "print the typed services' .proto file"),
                    Verb.help("key NAME [PARTY]", "create or print a key, with its consent to a party"));
            command.usageMessage()
                    .footer(Stream.concat(Arrays.stream(Verb.values()).map(Verb::help), key)
                            .toArray(String[]::new));
            return command;
        }
    }
}
