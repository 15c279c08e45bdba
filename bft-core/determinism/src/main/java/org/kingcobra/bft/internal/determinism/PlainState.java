package org.kingcobra.bft.internal.determinism;

import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.determinism.ValueUses.Use;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.TypeInsnNode;

/**
 * Finds the state that the handlers of a typed service keep outside its maps and cells.
 *
 * <p><b>Problem.</b> Such state is neither stored nor rolled back. After a restart of all replicas, they all forget it alike,
 * so not even a divergence shows the loss.
 *
 * <p><b>Steps.</b>
 *
 * <ol>
 *   <li>A <i>handler</i> is a callback that the constructor creates, and that runs after the constructor has returned.
 *   <li>A value is <i>lasting</i> if a handler has captured it, a static field holds it, it is another service, or it is part of a lasting value.
 *   <li>A change of a lasting value in a handler is a finding, unless the service never reads it, as with a metric.
 * </ol>
 */
final class PlainState {
    /** These calls keep a callback for later. All others, such as {@code forEach}, run it at once. */
    private static final Pattern KEEPING = Pattern.compile(
            "org/kingcobra/|java/lang/StableValue|"
                    + ".*[.](add\\w*|put\\w*|set|of\\w*|entry|\\w+Of|to|andThen|compose|and|or|negate|comparing\\w*|memoize|lazy)[(]");

    /** The result of these calls, and each argument of their callbacks, is a part or a view of the first operand. */
    private static final Pattern PART = MethodCode.anyOf("""
            (java/util/(concurrent/(atomic/)?|stream/)?|com/google/common/(collect|cache)/|kotlin/collections/)(?!Ordering)[\\w$]+[.]NAME
            java/lang/(Iterable.(iterator|forEach)|ThreadLocal.get|StableValue.orElse)|kotlin/Lazy.getValue
            java/util/(Collections.(unmodifiable|synchronized|checked|new\\w*SetFromMap)|Random.from)
            """.replace(
                    "NAME",
                    "(get(?!Instance)|compute|values|keySet|entr|(list|descending)?[iI]terator|next[(]|sub|head|tail|first|last|floor"
                            + "|ceiling|lower|higher|peek|element|descending|reversed|sequenced|row|column|asMap|asList|stream|filter"
                            + "|sorted[(]|limit|skip|find|min|max|orElse|forEach|ifPresent|\\w+Match|requireNonNull)"));

    /** These calls pass parts of the first operand to a callback, but their results may be new. */
    private static final Pattern MAPPING = Pattern.compile("java/util/(Optional|stream/Stream)[.](map|flatMap)");

    private static final Pattern OTHER_SERVICE =
            Pattern.compile("org/kingcobra/bft/service/Invocation[$]\\w+[.](service|findService)[(]");

    private static final Pattern CHANGING_CALL = Pattern.compile(".*[.]" + ValueUses.CHANGING_NAME);

    /** @param entry the user's call through which the value has entered a library */
    private record Lasting(CodeSite value, @Nullable CodeSite entry) {}

    private final ClassFiles files;
    private final ReachedCode reached;
    private final ValueUses uses;
    private final HandedValues handed;
    private final Set<MethodCode> handlerCode = new HashSet<>();
    private final Set<Lasting> seen = new HashSet<>();
    private final Queue<Lasting> pending = new ArrayDeque<>();

    /** The values that come out of a collection or an array. Getting them has already read lasting state. */
    private final Set<CodeSite> parts = new HashSet<>();

    private final Set<CodeSite> changes = new LinkedHashSet<>();

    private PlainState(ClassFiles files, ReachedCode reached) {
        this.files = files;
        this.reached = reached;
        this.uses = new ValueUses(files, reached);
        this.handed = new HandedValues(reached, uses);
    }

    /** The instructions by which a handler changes such state. */
    static Set<CodeSite> changesIn(ClassFiles files, ReachedCode reached) {
        PlainState state = new PlainState(files, reached);
        state.findHandlers().forEach(state::addCaptured);
        reached.sites().stream()
                .filter(state::runsInHandler)
                .filter(files::isOwn)
                .forEach(state::addShared);
        while (!state.pending.isEmpty()) {
            Lasting next = state.pending.remove();
            state.uses.direct(next.value()).forEach(use -> state.follow(use, next.entry()));
        }
        return state.changes;
    }

    private List<CodeSite> findHandlers() {
        List<CodeSite> callbacks = reached.sites().stream()
                .filter(site -> site.isLambda() || overridesOf(site).findAny().isPresent())
                .filter(files::isOwn)
                .toList();
        Set<CodeSite> handlers = new LinkedHashSet<>();
        for (int known = -1; known < handlers.size(); ) {
            known = handlers.size();
            for (CodeSite callback : callbacks) {
                if (!handlers.contains(callback) && !runsInHandler(callback) && runsLater(callback)) {
                    handlers.add(callback);
                    addHandlerCode(callback);
                }
            }
        }
        return handlers.stream().filter(handler -> !runsInHandler(handler)).toList();
    }

    private boolean runsLater(CodeSite callback) {
        List<CodeSite> holders = Stream.concat(Stream.of(callback), handed.gatherersWith(callback))
                .toList();
        return uses.finalUses(holders).stream()
                .anyMatch(use -> runsInHandler(use.user())
                        || use.opcode() == Opcodes.AASTORE
                        || (use.user().calls(KEEPING) && !use.user().isConstructor()));
    }

    private boolean runsInHandler(CodeSite site) {
        return handlerCode.contains(site.code());
    }

    private void addHandlerCode(CodeSite callback) {
        Queue<CodeSite> open = new ArrayDeque<>(List.of(callback));
        while (!open.isEmpty()) {
            CodeSite site = open.remove();
            Stream.concat(reached.targets(site).stream(), overridesOf(site))
                    .filter(handlerCode::add)
                    .forEach(code -> reached.sitesOf(code).forEach(open::add));
        }
    }

    /** The methods of a new object that implement an interface of a known library, and so may be called unseen. */
    private Stream<MethodCode> overridesOf(CodeSite site) {
        if (!(site.instruction() instanceof TypeInsnNode made)
                || made.getOpcode() != Opcodes.NEW
                || !files.isFollowed(made.desc)) {
            return Stream.empty();
        }
        return files.hierarchy(made.desc).stream()
                .filter(type -> Modifier.isInterface(type.access) && !files.isFollowed(type.name))
                .flatMap(type -> type.methods.stream())
                .flatMap(method -> files.resolve(made.desc, method.name, method.desc).stream())
                .filter(code -> files.isFollowed(code.owner().name));
    }

    private void addCaptured(CodeSite handler) {
        overridesOf(handler).forEach(code -> reached.parameter(code, 0).ifPresent(self -> add(self, null)));
        IntStream.range(0, handler.operands()).forEach(position -> follow(new Use(handler, position), null));
    }

    private void addShared(CodeSite site) {
        if (site.instruction().getOpcode() == Opcodes.GETSTATIC || site.calls(OTHER_SERVICE)) {
            add(site, null);
        } else if (site.instruction().getOpcode() == Opcodes.PUTSTATIC) {
            judgeAssignment(site, site);
        }
    }

    private void add(CodeSite value, @Nullable CodeSite entry) {
        Lasting lasting = new Lasting(value, files.isOwn(value) ? null : entry);
        if (runsInHandler(value) && (files.isOwn(value) || entry != null) && seen.add(lasting)) {
            pending.add(lasting);
        }
    }

    /** A library may fill its caches, so only a call such as {@code add} or {@code put} is followed into it. */
    private void follow(Use use, @Nullable CodeSite entry) {
        CodeSite user = use.user();
        CodeSite blamed = entry == null ? user : entry;
        CodeSite nextEntry = entry == null && use.position() == 0 && user.calls(CHANGING_CALL) ? user : entry;
        uses.passedTo(use).forEach(next -> add(next, nextEntry));
        if (use.opcode() == Opcodes.GETFIELD) {
            add(user, entry);
        } else if (use.opcode() == Opcodes.PUTFIELD && use.position() == 0) {
            judgeAssignment(user, blamed);
        } else if (uses.changes(use) && isRead(use)) {
            changes.add(blamed);
        }
        if (use.position() == 0) {
            followParts(user, entry);
        }
        handed.arguments(use).forEach(argument -> addArgument(argument, entry));
        handed.results(use).forEach(result -> addPart(result, entry));
        handed.collectorsThatFill(use).forEach(collector -> changes.add(entry == null ? collector : entry));
    }

    private void followParts(CodeSite user, @Nullable CodeSite entry) {
        boolean isPart = user.instruction().getOpcode() == Opcodes.AALOAD
                || PART.matcher(files.signatureAt(user)).lookingAt();
        if (isPart) {
            addPart(user, entry);
        }
        if (isPart || user.calls(MAPPING)) {
            IntStream.range(1, user.operands())
                    .mapToObj(user::operand)
                    .flatMap(List::stream)
                    .filter(CodeSite::isLambda)
                    .forEach(callback -> addArguments(callback, entry));
        }
    }

    private void addArguments(CodeSite callback, @Nullable CodeSite entry) {
        for (int i = 0; i < ValueUses.implementedMethod(callback).getArgumentCount(); i++) {
            addArgument(new Use(callback, callback.operands() + i), entry);
        }
    }

    private void addArgument(Use argument, @Nullable CodeSite entry) {
        parts.addAll(uses.passedTo(argument));
        follow(argument, entry);
    }

    private void addPart(CodeSite value, @Nullable CodeSite entry) {
        parts.add(value);
        add(value, entry);
    }

    /** Compilers and coverage agents fill fields of their own, whose names contain a dollar sign. */
    private void judgeAssignment(CodeSite assignment, CodeSite blamed) {
        FieldInsnNode field = (FieldInsnNode) assignment.instruction();
        List<CodeSite> readers = reached.readers(files.nameOf(field)).stream()
                .filter(this::runsInHandler)
                .toList();
        boolean isRead = !files.isFollowed(field.owner)
                || uses.reads(readers).stream().anyMatch(use -> !onlyCounts(use, files.nameOf(field)));
        if (isRead && !field.name.contains("$")) {
            changes.add(blamed);
        }
    }

    /** Whether a use is the addition in {@code field++} or {@code field += n}. */
    private boolean onlyCounts(Use use, String field) {
        return use.opcode() >= Opcodes.IADD
                && use.opcode() <= Opcodes.DSUB
                && uses.direct(use.user()).stream()
                        .allMatch(sum -> sum.user().instruction() instanceof FieldInsnNode target
                                && files.nameOf(target).equals(field));
    }

    private boolean isRead(Use change) {
        List<CodeSite> origins = reached.origins(change.user(), change.position());
        return origins.isEmpty()
                || origins.stream()
                        .anyMatch(origin -> parts.contains(origin)
                                || !uses.reads(aliasesOf(origin)).isEmpty());
    }

    private Collection<CodeSite> aliasesOf(CodeSite origin) {
        return origin.instruction() instanceof FieldInsnNode field
                ? reached.readers(files.nameOf(field))
                : List.of(origin);
    }
}
