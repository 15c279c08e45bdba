package org.kingcobra.bft.internal.execution.determinism;

import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.FieldInsnNode;

/**
 * The methods and fields of the runtime libraries that give equal results in every Java release.
 *
 * <p>A list of unsafe methods is never complete, because each release may change others. So this list names the safe
 * ones. It does not repeat what a {@link Hazard} already refuses. {@code PortableCallsTest} compares two releases.
 */
final class PortableCalls {
    /** The libraries whose code the check does not follow, and which call the JDK as they like. */
    private static final Pattern RUNTIME =
            Pattern.compile("(javax?|jdk|sun|com/sun|org/(w3c|xml|ietf)|kotlin|scala|com/google/common)/");

    private static final Pattern PORTABLE = MethodCode.anyOf("""
            java/lang/(Object|Enum|Record|Iterable|Comparable|Runnable|AutoCloseable|CharSequence|Number|Boolean)[.]
            java/lang/(Byte|Short|Integer|Long|Float|Double|Math|StrictMath|System.arraycopy|StringBuilder(?!.insert[(]I[DF]))[.(]
            java/lang/String[.](?!to(Lower|Upper)Case|[a-z]+(To)?IgnoreCase|CASE_|regionMatches[(]Z|format|matches|split|replace(All|First))
            java/lang/Character[.](valueOf|charValue|compare|equals|hashCode|toString|toChars|charCount|codePoint(?!Of)|TYPE)
            java/lang/Character[.](isWhitespace|isISOControl|is(High|Low)?Surrogate|forDigit|isDigit[(]C|digit[(]C)
            java/lang/(Class[.](get(Simple)?Name|cast|isInstance|getEnumConstants|getResource|desiredAssertionStatus)|Void.TYPE)
            java/.*(Exception|Error|Throwable)[.](<init>|getCause|addSuppressed)
            java/math/(RoundingMode|MathContext|BigDecimal|BigInteger)[.](?!sqrt|movePoint|<init>[(].(BII|C)|.*(Prime|Random;))
            java/util/(Objects|Optional(Int|Long|Double)?|Arrays|Collections|Comparator|(List)?Iterator|StringJoiner)[.]
            java/util/(Abstract|Sequenced|Sorted|Navigable|Enum|Tree|Hash|LinkedHash)?(Collection|List|Set|Map)[.$]
            java/util/(ArrayList|LinkedList|ArrayDeque|Deque|Queue|PriorityQueue|BitSet|HexFormat|Base64|UUID)[.$]
            java/util/(function/|concurrent/(atomic/|TimeUnit)|Currency[.](getInstance|getCurrencyCode|getDefaultFractionDigits|equals|toString))
            java/util/(Random[.](<init>|next(Int[(]I?[)]|(Long|Double|Boolean)[(][)]|Bytes))|Locale[.](ROOT|US|ENGLISH)$)
            java/util/(stream/(?!.*([dD]ouble|averag))|(Int|Long)SummaryStatistics|regex/(Match|Pattern[.](?!compile|matches)))
            java/time/(Instant|Duration|Period|Local(Date|Time|DateTime)|Offset(Date)?Time|Year|YearMonth|Month|MonthDay)[.](?!until[(].*Unit;)
            java/time/(DayOfWeek|Zone(Id|Offset)|ZonedDateTime|temporal/(Chrono(Unit|Field)|TemporalAdjusters))[.](?!until|between|parse|SHORT_IDS)
            java/time/format/DateTimeFormatter[.](ISO_(LOCAL_|DATE$|OFFSET_DATE_TIME|INSTANT)|format[(]|withZone)
            java/nio/(Byte(Buffer|Order)[.]|charset/StandardCharsets[.](UTF_8|US_ASCII|ISO_8859_1))
            java/io/(ByteArray|Data)?(In|Out)put(Stream)?[.]
            java/security/MessageDigest[.]|java/util/zip/CRC32C?[.]
            com/google/common/(collect/|graph/|math/[A-Za-z]+Math[.](?!log2[(]D)|hash/|io/BaseEncoding|primitives/(?!.*(Double|Float)))
            com/google/common/base/(Preconditions|Verify|Ascii|Utf8|Strings|Joiner|Splitter[.$](?!onPattern)|CharMatcher[.](?!java(?!Iso)))
            kotlin/(jvm/|collections/|sequences/|ranges/|comparisons/|enums/|Unit|Pair|Triple|Tuples|Lazy|Result|[A-Za-z]*Exception)
            kotlin/text/(Charsets.UTF_8|StringsKt.(isBlank|trim|take|drop|pad|substring|repeat|remove(Pre|Suf)fix))
            """);

    /** The methods of listed classes whose results no specification fixes. */
    private static final Pattern UNSPECIFIED = MethodCode.anyOf("""
            java/.*[.](describeConstable|getAvailable)|java/(time|math/(Math|Rounding)).*[.]hashCode
            java/util/Arrays.toString[(].[DF]
            """);

    /** Releases accept different texts: Java 25 reads {@code 1E2147483648}, and has other digests and character sets. */
    private static final Pattern TAKES_TEXT = MethodCode.anyOf("""
            java/(math/BigDecimal.<init>|security/MessageDigest.getInstance|lang/String.getBytes)[(]Ljava/lang/String;
            java/(lang/String.<init>[(].B(II)?|io/ByteArrayOutputStream.toString[(])Ljava/lang/String;
            """);

    private static final Pattern TAKES_REGEX = Pattern.compile(
            "java/(lang/String.(matches|split|replace(All|First))|util/regex/Pattern.(compile[(][^;]*;[)]|matches))");
    private static final Pattern TAKES_UNIT = Pattern.compile("java/time/.*[.](until[(].*Unit;|between[(])");

    /** Properties, word boundaries, graphemes, names of characters, and the flags for Unicode all use its tables. */
    private static final Pattern ASCII_REGEX =
            Pattern.compile("(?s)(?:\\\\[^pPbBXN]|(?![(][?][a-zA-Z-]*[uUc])[^\\\\])*+");

    /** Releases differ in the digits of a floating-point number, and in upper case. */
    private static final Pattern WHOLE_NUMBER_FORMAT = Pattern.compile("(?:[^%]++|%[-#+ ,0-9$.]*[sbcdxo%])*+");

    private static final Map<Pattern, String> SAFE_SPELLINGS = Map.of(
            Pattern.compile("(?i)java/lang/String[.][a-z]*case|java/lang/Character|java/text/(Norm|Collat|Break)"),
            "use ASCII rules, such as Guava's Ascii.toLowerCase and Ascii.equalsIgnoreCase, or c >= 'A' && c <= 'Z'",
            Pattern.compile("java/(lang/String.(matches|split|replace)|util/regex/)"),
            "use a constant pattern with explicit classes, such as [A-Za-z], with flags only inside it, such as (?i),"
                    + " and without \\p, \\b, \\X or flags for Unicode",
            Pattern.compile("java/time/.*[.](until|between)[(]"),
            "use Duration.between(start, end).toMillis()",
            Pattern.compile("java/(lang/String.format|text/[A-Za-z]*Format|util/Formatter)"),
            "use a constant format with only %s and %d, or BigDecimal.setScale(...).toPlainString()",
            Pattern.compile("java/math/BigDecimal.movePoint"),
            "use scaleByPowerOfTen, or a constant distance",
            Pattern.compile("java/math/BigDecimal.<init>"),
            "give the request a BigDecimal field, or exempt the call if you have ruled out an exponent",
            Pattern.compile("java/.*[.]get(Localized)?Message[(]"),
            "use a refusal reason of your own");

    private PortableCalls() {}

    /** The safe replacement for a call or a static field; empty if it is portable. */
    static Optional<String> adviceFor(String signature, CodeSite site, ReachedCode reached) {
        if (isListed(signature) || hasPortableOperands(signature, site, reached)) {
            return Optional.empty();
        }
        return SAFE_SPELLINGS.keySet().stream()
                .filter(calls -> calls.matcher(signature).lookingAt())
                .findAny()
                .map(SAFE_SPELLINGS::get)
                .or(() -> Optional.of("use a class from the list of portable calls, or do this in the client"));
    }

    /** Whether a call is portable for all operands, unless it is a {@link Hazard}. */
    static boolean isListed(String signature) {
        return !RUNTIME.matcher(signature).lookingAt()
                || (PORTABLE.matcher(signature).lookingAt()
                        && !UNSPECIFIED.matcher(signature).lookingAt()
                        && !TAKES_TEXT.matcher(signature).lookingAt());
    }

    private static boolean hasPortableOperands(String signature, CodeSite call, ReachedCode reached) {
        if (TAKES_REGEX.matcher(signature).lookingAt()) {
            return isConstant(call, signature.startsWith("java/lang/") ? 1 : 0, ASCII_REGEX, reached);
        } else if (TAKES_TEXT.matcher(signature).lookingAt()) {
            return !call.isLambda()
                    && IntStream.range(0, call.operands())
                            .filter(position ->
                                    call.operandType(position).getClassName().equals("java.lang.String"))
                            .allMatch(position -> reached.isAlways(
                                    call, position, value -> value.text().isPresent()));
        } else if (signature.startsWith("java/lang/String.format")) {
            return isConstant(call, signature.contains("/Locale;") ? 1 : 0, WHOLE_NUMBER_FORMAT, reached);
        } else if (signature.startsWith("java/time/format/DateTimeFormatter.ofPattern")) {
            return isConstant(call, 0, Hazard.NUMERIC_DATE, reached);
        } else if (signature.startsWith("java/math/BigDecimal.movePoint")) {
            // For a distance of 0, Java 17 keeps a negative scale, and Java 25 does not.
            return reached.isAlways(call, 1, places -> isNonzeroConstant(places.instruction()));
        }
        // Java 17 truncates two instants to these units before it subtracts them, and Java 25 afterwards.
        return TAKES_UNIT.matcher(signature).lookingAt()
                && reached.isAlways(
                        call,
                        signature.contains(".until") ? 2 : 0,
                        unit -> unit.instruction() instanceof FieldInsnNode field
                                && field.owner.equals("java/time/temporal/ChronoUnit")
                                && !field.name.matches("MILLIS|MICROS"));
    }

    private static boolean isNonzeroConstant(AbstractInsnNode value) {
        return value.getOpcode() == Opcodes.BIPUSH
                || (value.getOpcode() >= Opcodes.ICONST_1 && value.getOpcode() <= Opcodes.ICONST_5);
    }

    private static boolean isConstant(CodeSite call, int position, Pattern pattern, ReachedCode reached) {
        return reached.isAlways(
                call,
                position,
                value -> value.text().filter(pattern.asMatchPredicate()).isPresent());
    }
}
