package org.kingcobra.bft.internal.determinism;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.TypeInsnNode;

/**
 * Judges direct and indirect calls of {@code hashCode} and {@code toString} by the declared types of their operands.
 * Compilers generate both methods for classes that never need them, so their bodies count only where the service calls them.
 */
final class ObjectMethodCalls {
    private static final String HASH_CODE = "hashCode";
    private static final String TO_STRING = "toString";
    private static final String WITHOUT_METHODS = "[";

    private static final Pattern HASHING = MethodCode.anyOf("""
        [^.]*+[.]hashCode[(][)]
        (java/util/(Objects|Arrays)|com/google/common/base/Objects)[.](hash|deepHash)
        """);
    private static final Pattern PRINTING = MethodCode.anyOf("""
        [+]|[^.]*+[.]toString[(][)]
        java/lang/String(Builder|Buffer)?[.](valueOf|append)[(]Ljava/lang/Object;
        java/util/(Objects|Arrays)[.](toString|deepToString)
        java/lang/(String.format|StringBu(ilder|ffer).insert[(]ILjava/lang/Object;)
        java/io/Print(Stream|Writer).(print(ln)?[(]Ljava/lang/Object;|printf|format)
        com/google/common/base/(Joiner.*[.](join|appendTo)|Strings.lenientFormat)
        """);

    /** The result of these calls has the elements of their operands. */
    private static final Pattern CONTAINING = MethodCode.anyOf("""
        (java/util|com/google/common/collect)/\\w+[.](of|copyOf|asList|entry|singleton|unmodifiable|allOf|requireNonNull)
        java/util/(\\w*List|Optional|\\w*Set|\\w*Collection|stream/Stream)[.](get|orElse|subList|stream|toList|toArray)
        java/util/\\w*(List|Set|Map|Collection|Deque)[.](reversed|(get|remove)(First|Last))[(]
        java/util/stream/Stream[.](of|filter|sorted|distinct|limit)
        kotlin/(collections/\\w+[.]\\w+Of|TuplesKt.to)[(]
        """);

    private static final Pattern FILLING = Pattern.compile("java/util/\\w*(List|Set|Map)[.](<init>|add|put)");
    private static final Pattern NAMED_CLASS = Pattern.compile("L([^<;:]+)[<;]");

    private final ClassFiles files;
    private final ReachedCode reached;
    private final Map<MethodCode, Optional<Hazard>> called = new HashMap<>();
    private final Set<String> printedRecords = new HashSet<>();

    ObjectMethodCalls(ClassFiles files, ReachedCode reached) {
        this.files = files;
        this.reached = reached;
    }

    static boolean isInObjectMethod(CodeSite site) {
        String name = site.code().method().name;
        return (name.equals(HASH_CODE) || name.equals(TO_STRING))
                && site.code().method().desc.startsWith("()");
    }

    /** Valid once {@link #hazardAt} has seen all sites. */
    boolean isInUncalledMethod(CodeSite site) {
        return isInObjectMethod(site)
                && !called.containsKey(site.code())
                && (files.isOwn(site) || reached.callers(site.code()).isEmpty());
    }

    boolean isPrintedRecord(String name) {
        return printedRecords.contains(name);
    }

    /** The hazard of the hash code or text that an instruction computes. */
    Optional<Hazard> hazardAt(CodeSite site) {
        Set<String> types = new LinkedHashSet<>();
        if (site.instruction() instanceof InvokeDynamicInsnNode generated
                && generated.bsm.getOwner().equals("java/lang/runtime/ObjectMethods")
                && isInObjectMethod(site)) {
            if (generated.name.equals(TO_STRING)) {
                printedRecords.add(site.code().owner().name);
            }
            site.code().owner().fields.stream()
                    .filter(field -> (field.access & Opcodes.ACC_STATIC) == 0)
                    .forEach(field -> addDeclared(field.desc, field.signature, types));
            return first(types.stream().map(type -> hazardOf(type, generated.name)));
        }
        boolean isHashing = site.calls(HASHING);
        if ((!isHashing && !site.calls(PRINTING))
                || site.flow().isLogging(site.instruction())
                || site.flow().isOnlyLogged(site.instruction())) {
            return Optional.empty();
        }
        if (site.instruction() instanceof MethodInsnNode call && call.getOpcode() == Opcodes.INVOKESPECIAL) {
            return files.resolve(call.owner, call.name, call.desc).flatMap(this::hazardIn);
        } else if (site.isLambda() && site.instruction() instanceof InvokeDynamicInsnNode lambda) {
            Stream.of(((Type) lambda.bsmArgs[2]).getArgumentTypes())
                    .forEach(type -> addDeclared(type.getDescriptor(), null, types));
            if (site.signature().contains("([")) {
                types.remove(WITHOUT_METHODS);
            }
        }
        addOperands(site, types, new HashSet<>());
        return first(types.stream().map(type -> hazardOf(type, isHashing ? HASH_CODE : TO_STRING)));
    }

    /** Evaluates all elements, so that each method is noted as called. */
    private static Optional<Hazard> first(Stream<Optional<Hazard>> hazards) {
        return hazards.flatMap(Optional::stream).reduce((first, later) -> first);
    }

    private Optional<Hazard> hazardOf(String type, String method) {
        boolean isHash = method.equals(HASH_CODE);
        if (type.equals(WITHOUT_METHODS)
                || (isHash
                        && (type.equals("java/lang/Class")
                                || type.equals("java/util/Currency")
                                || files.isEnum(type)))) {
            return Optional.of(Hazard.IDENTITY);
        } else if (!files.isFollowed(type)) {
            return switch (isHash ? "" : type) {
                case "java/util/Date", "java/sql/Timestamp" -> Optional.of(Hazard.ZONE);
                case "org/kingcobra/bft/Reply" -> Optional.of(Hazard.WORDING);
                default -> hazardOfText(type).filter(any -> !isHash);
            };
        }
        return first(reached.instances(type).stream()
                .map(instance -> files.resolve(instance, method, isHash ? "()I" : "()Ljava/lang/String;")
                        .flatMap(this::hazardIn)));
    }

    private static Optional<Hazard> hazardOfText(String type) {
        return Hazard.of(type + ".toString()").filter(Hazard.STATISTICS_TEXT::equals);
    }

    private Optional<Hazard> hazardIn(MethodCode code) {
        if (code.owner().name.equals("java/lang/Object")) {
            return Optional.of(Hazard.IDENTITY);
        } else if (!files.isFollowed(code.owner().name) && code.method().name.equals(TO_STRING)) {
            return hazardOfText(code.owner().name);
        }
        if (called.putIfAbsent(code, Optional.empty()) == null && files.isOwn(code.owner().name)) {
            called.put(
                    code,
                    first(reached.sitesOf(code)
                            .map(site -> hazardAt(site)
                                    .or(() -> Hazard.of(files.signatureAt(site)).filter(Hazard::countsOnlyIfCalled)))));
        }
        return called.getOrDefault(code, Optional.empty());
    }

    private void addOperands(CodeSite call, Set<String> types, Set<CodeSite> seen) {
        for (int position = 0; position < call.operands(); position++) {
            Set<String> found = new LinkedHashSet<>();
            Type declared = call.operandType(position);
            if (!declared.getDescriptor().matches(".*(/function/|Comparator).*")) {
                call.operand(position).forEach(value -> addTypes(value, found, seen));
            }
            if (declared.getSort() == Type.ARRAY) {
                found.remove(WITHOUT_METHODS); // The call reads the elements.
            }
            types.addAll(found);
        }
    }

    /** Adds the class of a value, and the classes of its elements. */
    private void addTypes(CodeSite value, Set<String> types, Set<CodeSite> seen) {
        AbstractInsnNode source = value.instruction();
        if (!seen.add(value)) {
            return;
        }
        if (source.getNext() instanceof TypeInsnNode cast && cast.getOpcode() == Opcodes.CHECKCAST) {
            addDeclared(Type.getObjectType(cast.desc).getDescriptor(), null, types);
        }
        if (CollectedStatistics.areIn(value, reached)) {
            types.add("java/util/LongSummaryStatistics");
        }
        if (source instanceof FieldInsnNode access) {
            files.find(files.ownerOf(access)).stream()
                    .flatMap(owner -> owner.fields.stream())
                    .filter(field -> field.name.equals(access.name))
                    .forEach(field -> addDeclared(field.desc, field.signature, types));
        } else if (source instanceof MethodInsnNode call) {
            addDeclared(Type.getReturnType(call.desc).getDescriptor(), null, types);
            reached.targets(value).forEach(target -> addDeclared("", target.method().signature, types));
            if (value.calls(CONTAINING)) {
                addOperands(value, types, seen);
            }
        } else if (source instanceof LdcInsnNode constant && constant.cst instanceof Type) {
            types.add("java/lang/Class");
        } else if (value.isAllocation()) {
            addAllocated(value, types, seen);
        } else if (source.getOpcode() == Opcodes.AALOAD) {
            addOperands(value, types, seen);
            types.remove(WITHOUT_METHODS);
        } else {
            value.flow().typeOfParameter(source).ifPresent(type -> {
                addDeclared(type.getDescriptor(), null, types);
                if (type.getDescriptor().matches("\\[?Ljava/(util/.*|lang/Object;)")) {
                    reached.arguments(value).forEach(argument -> addTypes(argument, types, seen));
                }
            });
        }
    }

    private void addAllocated(CodeSite value, Set<String> types, Set<CodeSite> seen) {
        String name = value.instruction() instanceof TypeInsnNode made && made.getOpcode() == Opcodes.NEW
                ? made.desc
                : WITHOUT_METHODS;
        types.add(name.equals("java/lang/Object") ? WITHOUT_METHODS : name);
        value.receiverOf().stream()
                .filter(use -> use.instruction().getOpcode() == Opcodes.AASTORE || use.calls(FILLING))
                .forEach(use -> addOperands(use, types, seen));
    }

    private static void addDeclared(String descriptor, @Nullable String generic, Set<String> types) {
        if (descriptor.startsWith("[")) {
            types.add(WITHOUT_METHODS);
        }
        String text = generic == null ? descriptor : generic.substring(generic.indexOf(')') + 1);
        // The type argument of another class, such as Id<Order>, need not be the type of an element.
        boolean hasElements = text.startsWith("Ljava/util/") || text.startsWith("Lcom/google/common/collect/");
        NAMED_CLASS
                .matcher(text)
                .results()
                .limit(hasElements ? Long.MAX_VALUE : 1)
                .forEach(found -> types.add(found.group(1)));
    }
}
