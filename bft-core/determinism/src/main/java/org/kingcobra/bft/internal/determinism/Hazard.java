package org.kingcobra.bft.internal.determinism;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.schema.Currencies;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.FieldInsnNode;

/** The methods and fields of known libraries whose results differ between replicas, as patterns for their signatures. */
enum Hazard {
    CLOCK("reads the clock of the host: use call.now() or Ordered.agreedTime()", """
            java/lang/System.(currentTimeMillis|nanoTime)
            java/time/.*[.](now|dateNow)[(]
            java/time/(Clock|InstantSource)[.](system|tick[MS]|instant|millis)
            java/util/(Date|GregorianCalendar).<init>[(](Ljava/util/[A-Za-z]+;)*[)]
            java/util/(Gregorian)?Calendar.getInstance
            com/google/common/base/(Stopwatch|Ticker)[.]
            com/google/protobuf/util/Timestamps.now
            com/google/common/util/concurrent/RateLimiter
            kotlin/(time/(Clock.System|TimeSource.Monotonic)|system/TimingKt)
            """),
    RANDOMNESS("is random: use call.nextId(), or new Random(seed) with a seed that a command carries", """
            java/lang/(Strict)?Math.random
            java/util/(Splittable)?Random.<init>[(][)]
            java/util/(UUID.randomUUID|concurrent/ThreadLocalRandom|Collections.shuffle[(]Ljava/util/List;[)])
            java/util/random/.*[.](of|getDefault)[(]
            java/security/(SecureRandom|KeyPairGenerator)
            javax/crypto/(KeyGenerator|KEM[$]Encapsulator.encapsulate|EncryptedPrivateKeyInfo.encryptKey)
            java/security/PEMEncoder.withEncryption
            com/google/common/hash/Hashing.goodFastHash
            kotlin/(random/Random.Default|uuid/Uuid.Companion.(random|generate)|.*Kt.shuffled?[(](?!.*Random;))
            org/kingcobra/bft/.*Identities.generate
            """),
    ZIP_TIME(
            "stamps an entry with the clock or the time zone of the host: call setTimeLocal on each entry, with a time"
                    + " in the years 1981 to 2099",
            "java/util/(zip/Zip|jar/Jar)OutputStream.(putNextEntry|<init>.*/Manifest;)"),
    CIPHER(
            "can choose a random initialization vector or padding: pass a parameter spec with a unique vector from the"
                    + " command, or encrypt in the client",
            "javax/crypto/Cipher.init[(]"),
    SIGNATURE(
            "can draw random bytes for each signature, as ECDSA and ML-DSA do: name Ed25519 with a constant, or sign in"
                    + " the client",
            "java/security/Signature.initSign[(]"),
    THREADS("depends on threads: do the work in the handler, or later with call.afterRunningTime(...)", """
            java/lang/Thread([$].*)?[.](?!currentThread|interrupt[(]|getContextClassLoader)
            java/util/(Timer[.]|concurrent/([A-Za-z]*Executor|ForkJoin|StructuredTask|TimeUnit.sleep|locks/LockSupport))
            java/util/stream/Gatherers.mapConcurrent
            java/util/concurrent/Complet.*(Async|Timeout|Executor)[(]
            (java|com/google/common)/.*[.]parallel(Stream)?[(]
            kotlin/concurrent/(Threads|Timers)Kt|kotlinx/coroutines/(Builders|Delay|Dispatchers)
            com/google/common/util/concurrent/(Uninterruptibles|[A-Za-z]*TimeLimiter)
            """),
    FILES("uses the files or the network of the host: send the data in a command, or publish an event", """
            java/io/(File(Input|Output|Reader|Writer)|RandomAccessFile|Console)|java/lang/IO.read
            java/io/File[.](?!<init>|getName|getPath|getParent|toPath|toString)
            java/io/Print(Stream|Writer).<init>[(]Ljava/(lang/String|io/File);
            java/util/(Scanner.<init>[(]Ljava/(io/File|nio/file/Path);|zip/ZipFile|jar/JarFile|prefs/)
            java/nio/(file/(Files[.]|spi/|Path.to(Real|Absolute))|channels/[A-Za-z]*(File|Socket|Datagram)Channel)
            java/net/([A-Za-z]*(Socket|URLConnection)[.]|URL.(open|getContent)|http/HttpClient|NetworkInterface|spi/Inet)
            java/net/InetAddress.(getLocalHost|get(All)?ByName|get(Canonical)?HostName|isReachable)
            javax?/sql/(Driver(Manager)?|DataSource|Connection|[A-Za-z]*Statement)[.]
            com/google/common/io/((More)?Files[.]|Resources[.]\\w+[(]Ljava/net/URL;)
            kotlin/io/((Files|path/Paths)Kt.(?!get(Extension|Name)|resolve)|ConsoleKt.read|TextStreamsKt.*/URL;)
            org/kingcobra/bft/(Clients?|Replicas)[.]
            """),
    HOST("depends on the host or its process: use a constant, or service.groupSetting(name)", """
            java/lang/System.(getenv|getPropert|lineSeparator|exit|console|in$)
            java/lang/(Integer.getInteger|Long.getLong|Boolean.getBoolean|Runtime[.]|Process|management/)
            java/lang/Module.isNativeAccessEnabled|javax/security/auth/Subject.current
            java/io/(File.(path)?[sS]eparator|BufferedWriter.newLine)
            kotlin/text/StringsKt.appendln
            org/kingcobra/bft/logging/HandlerLogs.isRepeat
            """),
    LOCALE(
            "uses the locale of the host: use Guava's Ascii to change case, or pass Locale.ROOT, as in String.format(Locale.ROOT, ...)",
            """
            java/lang/String.(to(Lower|Upper)Case[(][)]|formatted)
            java/(lang/String|io/Print(Stream|Writer)|text/MessageFormat).(format|printf)[(]Ljava/lang/String;
            java/util/Locale.getDefault
            java/util/(Formatter.<init>|[A-Za-z]*ResourceBundle.getBundle|Currency.get(Symbol|DisplayName))(?!.*/Locale;)
            java/util/Scanner.((next|hasNext)(Big|Double|Float|Long|Int|Short|Byte)|locale|reset)
            java/(util/(Simple)?TimeZone.getDisplayName(?!.*/Locale;)|io/StreamTokenizer.lowerCaseMode|net/HttpCookie.setDomain)
            kotlin/text/StringsKt.(de)?capitalize(?!.*/Locale;)
            java/text/(?!(Simple)?DateFormat[.])[A-Za-z]+[.]get[A-Za-z]*Instance(?!.*/Locale;|[(].Ljava/lang/String;)
            java/text/(CompactNumber|Decimal|List|Message|SimpleDate)Format.toString
            java/text/(Decimal|Date|Message)Format(Symbols)?.<init>(?!.*(/Locale|Symbols);)
            java/time/format/.*[.](ofPattern|toFormatter|ofDefaultLocale)(?!.*/Locale;)
            java/time/format/DateTimeFormatter.getLocale
            """),
    STATISTICS_TEXT(
            "writes the numbers of statistics in the locale of the host: use their getters, such as getSum()",
            "(java/util/(Int|Long|Double)SummaryStatistics|com/google/common/math/LinearTransformation).toString"),
    CHARSET("uses the character set of the host: pass StandardCharsets.UTF_8", """
            java/lang/String.(getBytes[(][)]|<init>[(].B(II)?[)])
            java/(nio/charset/Charset.defaultCharset|io/PrintStream.charset)
            java/(io/[A-Za-z]+(Reader|Writer)|io/PrintStream|util/Scanner).<init>[(]Ljava/io/(In|Out)putStream;Z?[)]
            java/io/ByteArrayOutputStream.toString[(][)]
            java/net/URL(En|De)coder.(en|de)code[(]Ljava/lang/String;[)]
            """),
    ZONE("uses the time zone of the host: use java.time with ZoneOffset.UTC, or service.zone(name, rules)", """
            java/(time/Zone(Id|Offset).systemDefault|util/TimeZone.getDefault|text/SimpleDateFormat.<init>)
            java/util/(GregorianCalendar.<init>[(]III|Calendar.Builder.build)
            java/(util/Date|sql/(Date|Time|Timestamp))[.]
            java/text/(Simple)?DateFormat.get[A-Za-z]*Instance
            """),
    ASSERTION(
            "runs only on a host with -ea: use call.require(...)",
            ".*[$]assertionsDisabled|kotlin/_Assertions.ENABLED"),
    IDENTITY(
            "uses the identity hash code of an enum, an array or another object, which differs in every process: use a name or an id",
            "java/(lang/(System.identityHashCode|(Enum|ScopedValue|StableValue).hashCode)|util/Objects.toIdentityString)"),
    SERIALIZATION("uses Java serialization, which gives equal values different bytes: use RecordCodec", """
            java/io/ObjectOutput(Stream)?.write(Object|Unshared)
            org/(apache/commons/lang3?|springframework/util)/SerializationUtils.serialize
            """),
    EVICTION("forgets entries at times that differ between hosts: use a bounded LinkedHashMap", """
            java/(util/WeakHashMap|lang/ref/(Weak|Soft)Reference).(<init>|new)
            com/(google/common/cache/CacheBuilder|github/benmanes/caffeine/cache/Caffeine).(expire|refresh|weak|soft|max)
            """),
    CURRENCIES(
            "depends on the currencies that the host's JDK knows: take a Currency from a record, or"
                    + " specify a common one as a constant",
            "java/util/Currency.get(Instance|Available|Numeric)|java/util/Currency.availableCurrencies"),
    WORDING("uses a sentence that a release of KingCobra may reword: use the status, or Reply.text()", """
            org/kingcobra/(bft/Reply|bft/Answer|court/Verdict).explanation
            org/kingcobra/bft/(Reply.toString|Answer.toString|Statuses.render)
            """),
    ROUNDING(
            "rounds differently between Java versions and processors: use StrictMath",
            "java/lang/Math.(a?(sin|cos|tan)|exp|log|pow[(]|cbrt|hypot)"),
    ZONE_RULES(
            "uses the time zone rules of this JDK, which differ between hosts: declare replicated rules, as in"
                    + " service.zone(\"Europe/Zurich\", \"CET-1CEST,M3.5.0,M10.5.0/3\"), or use ZoneOffset.UTC",
            """
            java/time/(ZoneId.(of[(]|getAvailable)|zone/ZoneRulesProvider)
            java/util/TimeZone.(getTimeZone[(]Ljava/lang/String;|(getA|a)vailableIDs)
            org/kingcobra/bft/service/ServiceZone.rulesOf
            """),
    LOCALE_DATA(
            "selects locale data, which differs between Java runtimes: use Locale.ROOT, and localize in the client",
            """
            java/util/Locale([$]Builder)?[.](?!(ROOT|US|ENGLISH)$|(equals|hashCode|toString|getLanguage|getCountry|caseFoldLanguageTag)[(])
            java/.*[.]getAvailableLocales
            """),
    TABLES("uses tables that change with the Java version: use ASCII rules of your own", """
            java/lang/Character[.](isLetter|isAlphabetic|isDefined|getType|getName|isEmoji|isExtendedPictographic)
            java/time/.*[.](ofLocalized|appendLocalized[(]|getLocalizedDateTimePattern|getDisplayName)
            """),
    RESOURCE(
            "reads a resource that the check for changed code cannot identify: name one resource with a constant, and"
                    + " give a bundle only Locale.ROOT",
            """
            java/(lang/(Class|ClassLoader|Module)|net/URLClassLoader)[.]((get|getSystem|find)Resource|resources)
            java/util/[A-Za-z]*ResourceBundle.getBundle
            com/google/common/io/Resources.getResource
            """),
    DYNAMIC_CODE(
            "uses code that neither this check nor the check for changed code can follow: create the class with new, and"
                    + " call it directly",
            """
            java/util/(ServiceLoader|spi/ToolProvider)
            java/lang/Class[.](forName|newInstance|get(Declared|Enclosing)?(Method|Constructor|Field|Classes|Annot)|getRecordComponents|isAnnotationPresent)
            java/lang/reflect/(Method|Constructor|Executable|Field|AccessibleObject|RecordComponent|Parameter|Proxy|InvocationHandler|AnnotatedElement)[.]
            java/lang/(invoke/(?!MethodType|SerializedLambda|\\w*Exception)|foreign/|classfile/|ModuleLayer|System.load)
            java/(lang/|net/URL|security/Secure)ClassLoader[.](<init>|newInstance|(load|define|find\\w*)Class)
            java/io/ObjectInput(Stream)?[.]read(Object|Unshared)
            java/beans/(Beans|Introspector|Expression|Statement|EventHandler|XML(De|En)coder)[.]
            javax/(script|tools)/|javax/naming/\\w*Context[.]|sun/(misc/Unsafe|reflect/)
            com/google/common/(eventbus/|reflect/(ClassPath|Invokable|Reflection.(newProxy|initialize)))
            kotlin/reflect/(full/|jvm/|K\\w+[.](call|get(Members|Constructors|ObjectInstance|\\w+[cC]lasses|Annotations)))
            scala/reflect/runtime/
            """);

    static final Pattern BUNDLE = Pattern.compile("java/util/[A-Za-z]*ResourceBundle.getBundle[(]");

    /** The members of {@link #FILES} that reach the network, the terminal, or times and settings of the host. */
    private static final Pattern BEYOND_STORAGE = MethodCode.anyOf("""
            java/(net/|nio/channels/\\w*(Socket|Datagram)|io/Console|lang/IO|util/prefs/)
            java/(io/File.(lastModified|get\\w+Space)|nio/file/Files.getLastModifiedTime)
            com/google/common/io/Resources|kotlin/io/(ConsoleKt|TextStreamsKt)|org/kingcobra/
            """);

    private static final Pattern NUMERIC_DATE = Pattern.compile("(?!.*MMM)(?:[uyMdHmsSXx\\W]|'[^']*')*");
    private static final Pattern PLAIN_FORMAT = Pattern.compile("(?:[^%]++|%[-#0-9$.]*[sbcxo%])*+");
    private static final Pattern FIXED_ZONE = Pattern.compile("(Z|UTC|GMT)?([-+][0-9:]+)?");
    private static final Pattern SEVERAL_RESOURCES = Pattern.compile(".*([Rr]esources[(]|ResourceBundle[$]Control;)");

    /** These calls open or read the URL that is their first operand, or a connection to it. */
    private static final Pattern READS_URL = MethodCode.anyOf("""
            java/net/URL.(openStream|openConnection|getContent)[(][)]
            java/net/URLConnection.(getInputStream|getContent(Length(Long)?)?[(]|connect|setUseCaches)
            (kotlin/io/TextStreamsKt|com/google/common/io/Resources)[.]\\w+[(]Ljava/net/URL;
            """);

    /** These calls return the URL that is their first operand, or a wrapper of it. */
    private static final Pattern PASSES_URL = MethodCode.anyOf("""
            java/net/(URL.(openConnection[(][)]|toURI)|URI.toURL)
            java/util/(Objects.requireNonNull|Optional.(of|ofNullable|get|orElseThrow))[(]
            com/google/common/base/(Preconditions.check|Verify.verify)NotNull
            """);

    /** The instructions that load {@code Cipher.DECRYPT_MODE} and {@code UNWRAP_MODE}. */
    private static final Set<Integer> DECRYPTING = Set.of(Opcodes.ICONST_2, Opcodes.ICONST_4);

    private static final Pattern BY_ALGORITHM =
            Pattern.compile("(javax/crypto/Cipher|java/security/Signature).getInstance[(]");

    private static final Pattern FIXED_PADDING = Pattern.compile("(?i)(?!.*ISO10126)(AES|DES|ChaCha20|PBE).*");
    private static final Pattern NO_VECTOR =
            Pattern.compile("(?i)AES(Wrap(Pad)?)?(_[0-9]+)?(/(ECB|KWP?)/(No|PKCS5)Padding)?");

    private static final Pattern FIXED_SIGNATURE = Pattern.compile("(?i)Ed(DSA|25519|448)|[^ ]+withRSA");

    private static final Pattern LISTED_CURRENCY = Pattern.compile(String.join("|", Currencies.codes()));

    private final String advice;
    private final Pattern signatures;

    Hazard(String advice, String signatures) {
        this.advice = advice;
        this.signatures = MethodCode.anyOf(signatures);
    }

    static Optional<Hazard> of(String signature) {
        for (Hazard each : values()) {
            if (each.signatures.matcher(signature).lookingAt()) {
                return Optional.of(each);
            }
        }
        return Optional.empty();
    }

    /** Whether this is a use of local files or of JDBC, which a state machine that owns its storage may make. */
    boolean isStorageAccess(String signature) {
        return this == FILES && !BEYOND_STORAGE.matcher(signature).lookingAt();
    }

    /** A library mostly has the other hazards in its assertions, error messages and caches. */
    boolean isErrorInLibraries() {
        return this == CLOCK || this == RANDOMNESS || this == ZIP_TIME || this == CIPHER || this == FILES;
    }

    /** Inside {@code hashCode} and {@code toString}, {@link ObjectMethodCalls} judges these. */
    boolean countsOnlyIfCalled() {
        return this == IDENTITY || this == STATISTICS_TEXT;
    }

    String advice() {
        return advice;
    }

    /** Whether the operands of a call, or the use of its result, make it safe. */
    boolean isHarmless(CodeSite site, ReachedCode reached) {
        AbstractInsnNode call = site.instruction();
        ValueFlow flow = site.flow();
        String signature = MethodCode.signature(call);
        boolean isSafeHere = switch (this) {
            case LOCALE ->
                signature.startsWith("java/lang/String.format")
                        ? flow.takesConstant(call, PLAIN_FORMAT)
                        : ((signature.contains(".ofPattern") && flow.takesConstant(call, NUMERIC_DATE))
                                || hasLocale(site));
            case CURRENCIES -> flow.takesConstant(call, LISTED_CURRENCY);
            case ZONE_RULES -> !signature.contains("IDs(") && flow.takesConstant(call, FIXED_ZONE);
            case CLOCK ->
                !flow.sources(call, 0).isEmpty()
                        && flow.sources(call, 0).stream()
                                .allMatch(clock -> MethodCode.signature(clock).startsWith("java/time/Clock.fixed"));
            case SERIALIZATION -> site.code().method().name.equals("writeExternal"); // Only writeObject leads here.
            case ZIP_TIME ->
                reached.isAlways(
                        site,
                        1,
                        entry -> entry.receiverOf().stream()
                                .anyMatch(use -> use.signature().contains("Entry.setTimeLocal(")));
            case CIPHER -> needsNoRandomBytes(site, reached);
            case SIGNATURE -> hasAlgorithm(site, FIXED_SIGNATURE, reached);
            case FILES -> site.calls(READS_URL) && takesResourceUrl(site, reached, new HashSet<>());
            case RESOURCE -> namesOneResource(site, reached);
            default -> false;
        };
        return isSafeHere || flow.isLogging(call) || (this != FILES && this != DYNAMIC_CODE && flow.isOnlyLogged(call));
    }

    private static boolean needsNoRandomBytes(CodeSite init, ReachedCode reached) {
        Pattern safe = init.signature().contains("/AlgorithmParameter") ? FIXED_PADDING : NO_VECTOR;
        return reached.isAlways(
                        init, 1, mode -> DECRYPTING.contains(mode.instruction().getOpcode()))
                || hasAlgorithm(init, safe, reached);
    }

    /** Whether the receiver of a call always comes from {@code getInstance}, with a constant name that matches. */
    private static boolean hasAlgorithm(CodeSite call, Pattern names, ReachedCode reached) {
        Predicate<CodeSite> matches =
                name -> name.text().filter(names.asMatchPredicate()).isPresent();
        return reached.isAlways(call, 0, made -> made.calls(BY_ALGORITHM) && reached.isAlways(made, 0, matches));
    }

    /** Whether the first operand is always the URL of a resource. {@link #RESOURCE} judges the name of that resource. */
    private static boolean takesResourceUrl(CodeSite call, ReachedCode reached, Set<CodeSite> seen) {
        List<CodeSite> origins = reached.origins(call, 0);
        return !origins.isEmpty()
                && origins.stream()
                        .allMatch(origin -> !seen.add(origin)
                                || origin.instruction().getOpcode() == Opcodes.ACONST_NULL
                                || (origin.calls(RESOURCE.signatures)
                                        && origin.signature().endsWith(")Ljava/net/URL;"))
                                || (origin.calls(PASSES_URL) && takesResourceUrl(origin, reached, seen)));
    }

    /** A bundle for any other locale can fall back to the locale of the host. */
    private static boolean namesOneResource(CodeSite call, ReachedCode reached) {
        boolean isBundle = call.calls(BUNDLE);
        return !call.calls(SEVERAL_RESOURCES)
                && reached.isAlways(
                        call,
                        isBundle ? 0 : call.operands() - 1,
                        name -> name.text().isPresent())
                && (!isBundle || reached.isAlways(call, 1, Hazard::isRootLocale));
    }

    private static boolean isRootLocale(CodeSite value) {
        return value.instruction() instanceof FieldInsnNode field
                && field.owner.equals("java/util/Locale")
                && field.name.equals("ROOT");
    }

    private static boolean hasLocale(CodeSite scan) {
        return !scan.signature().contains(".reset(")
                && scan.operand(0).stream()
                        .flatMap(scanner -> Stream.concat(Stream.of(scanner), scanner.receiverOf().stream()))
                        .anyMatch(call -> call.signature().startsWith("java/util/Scanner.useLocale"));
    }
}
