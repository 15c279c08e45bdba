package org.kingcobra.bft.internal.determinism;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.RecordComponentNode;
import org.objectweb.asm.tree.analysis.AnalyzerException;

/**
 * The code that can run from some roots, by rapid type analysis (Bacon and Sweeney, OOPSLA 1996): a virtual call reaches
 * only the classes that have instances. A lambda counts as called where it is made.
 */
final class ReachedCode {
    private static final Pattern NAMED_CLASS = Pattern.compile("L([^<;:]+)[<;]");

    private final ClassFiles files;
    private final Map<MethodCode, ValueFlow> flows = new LinkedHashMap<>();
    private final Map<MethodCode, CodeSite> firstCallers = new HashMap<>();
    private final Map<AbstractInsnNode, CodeSite> sites = new LinkedHashMap<>();
    private final Queue<CodeSite> pending = new ArrayDeque<>();
    private final Set<String> decoded = new HashSet<>();
    private final Set<String> initialized = new HashSet<>();
    private final SetMultimap<String, String> instancesByType = LinkedHashMultimap.create();
    private final SetMultimap<String, CodeSite> virtualCalls = LinkedHashMultimap.create();
    private final SetMultimap<String, CodeSite> readers = LinkedHashMultimap.create();
    private final SetMultimap<String, CodeSite> writers = LinkedHashMultimap.create();
    private final SetMultimap<String, CodeSite> unreadInitializers = LinkedHashMultimap.create();
    private final SetMultimap<CodeSite, MethodCode> targets = LinkedHashMultimap.create();
    private final SetMultimap<MethodCode, CodeSite> callers = LinkedHashMultimap.create();
    private boolean skipsUnreadInitializers = true;

    ReachedCode(ClassFiles files) {
        this.files = files;
    }

    Collection<CodeSite> sites() {
        return sites.values();
    }

    boolean reaches(AbstractInsnNode instruction) {
        return sites.containsKey(instruction);
    }

    Set<CodeSite> readers(String field) {
        return readers.get(field);
    }

    Set<CodeSite> callers(MethodCode code) {
        return callers.get(code);
    }

    Set<MethodCode> targets(CodeSite call) {
        return targets.get(call);
    }

    Optional<CodeSite> parameter(MethodCode code, int position) {
        return Optional.ofNullable(flows.get(code))
                .filter(flow -> position < flow.parameters().size())
                .map(flow -> new CodeSite(code, flow, flow.parameters().get(position)));
    }

    /** The classes with instances that are, extend or implement a type. */
    Set<String> instances(String type) {
        return instancesByType.get(type);
    }

    Stream<CodeSite> sitesOf(MethodCode code) {
        return Stream.of(code.method().instructions.toArray()).flatMap(each -> Stream.ofNullable(sites.get(each)));
    }

    /** The values that callers pass for a parameter; none for any other value. */
    List<CodeSite> arguments(CodeSite parameter) {
        int position = parameter.flow().parameters().indexOf(parameter.instruction());
        return callers.get(parameter.code()).stream()
                .flatMap(caller -> caller.operand(position).stream())
                .toList();
    }

    /** Traces an operand back through fields, parameters and results, as far as the reached code shows. */
    List<CodeSite> origins(CodeSite user, int position) {
        List<CodeSite> origins = new ArrayList<>();
        Set<CodeSite> seen = new HashSet<>();
        Queue<CodeSite> open = new ArrayDeque<>(user.operand(position));
        while (!open.isEmpty()) {
            CodeSite value = open.remove();
            if (seen.add(value) && !open.addAll(predecessors(value))) {
                origins.add(value);
            }
        }
        return origins.isEmpty() ? user.operand(position) : origins;
    }

    /** Whether all origins of a call's operand pass a test. Those of a method reference are unknown. */
    boolean isAlways(CodeSite call, int position, Predicate<CodeSite> test) {
        return !call.isLambda() && origins(call, position).stream().allMatch(test);
    }

    /** The instructions that return an object to a call. */
    Stream<CodeSite> returns(CodeSite call) {
        return targets.get(call).stream()
                .flatMap(this::sitesOf)
                .filter(site -> site.instruction().getOpcode() == Opcodes.ARETURN);
    }

    private List<CodeSite> predecessors(CodeSite value) {
        if (value.instruction() instanceof FieldInsnNode field) {
            return writers.get(files.nameOf(field)).stream()
                    .flatMap(writer -> writer.operand(writer.operands() - 1).stream())
                    .toList();
        } else if (value.instruction() instanceof MethodInsnNode) {
            return returns(value).flatMap(site -> site.operand(0).stream()).toList();
        }
        return arguments(value);
    }

    /** A site, then the calls that lead to it from a root. */
    List<CodeSite> trace(CodeSite site) {
        List<CodeSite> trace = new ArrayList<>();
        for (CodeSite next = site; next != null; next = firstCallers.get(next.code())) {
            trace.add(next);
        }
        return trace;
    }

    void addMethod(MethodCode code, @Nullable CodeSite from) {
        if (flows.containsKey(code)) {
            return;
        }
        analyze(code).ifPresent(flow -> {
            flows.put(code, flow);
            if (from != null && !from.code().equals(code) && flows.containsKey(from.code())) {
                firstCallers.put(code, from);
            }
            List<CodeSite> statement = new ArrayList<>();
            for (AbstractInsnNode instruction : code.method().instructions) {
                if (flow.beginsStatement(instruction)) {
                    pending.addAll(statement);
                    statement.clear();
                }
                statement.add(new CodeSite(code, flow, instruction));
                if (instruction instanceof FieldInsnNode field && isUnreadInitializer(code, field)) {
                    unreadInitializers.putAll(files.nameOf(field), statement);
                    statement.clear();
                }
            }
            pending.addAll(statement);
            if (from != null) { // The class around a factory is often the application's main class or a controller.
                initialize(code.owner().name, from);
            }
        });
    }

    /** Adds the static initializers that the first use of a class runs: its own, and those of its supertypes. */
    private void initialize(String name, @Nullable CodeSite from) {
        if (initialized.add(name)) {
            files.hierarchy(name).forEach(type -> addMethods(type.name, "<clinit>", from));
        }
    }

    /** From now on, static initializers count in full, because that of an unread field may have side effects. */
    void addUnreadInitializers() {
        skipsUnreadInitializers = false;
        pending.addAll(unreadInitializers.values());
        unreadInitializers.clear();
    }

    /** A static field that the service never reads may belong to a main method or a test. */
    private boolean isUnreadInitializer(MethodCode code, FieldInsnNode field) {
        return skipsUnreadInitializers
                && field.getOpcode() == Opcodes.PUTSTATIC
                && code.method().name.equals("<clinit>")
                && (code.owner().access & Opcodes.ACC_ENUM) == 0
                && !readers.containsKey(files.nameOf(field));
    }

    /** Adds one lambda without the method that makes it. */
    void addLambda(MethodCode maker, AbstractInsnNode lambda) {
        analyze(maker).ifPresent(flow -> pending.add(new CodeSite(maker, flow, lambda)));
    }

    private Optional<ValueFlow> analyze(MethodCode code) {
        if (!files.isFollowed(code.owner().name) || files.skips(code)) {
            return Optional.empty();
        }
        String name = code.owner().name.replace('/', '.') + "." + code.method().name;
        if (Modifier.isNative(code.method().access)) {
            files.unchecked().add(name + " is native");
        }
        try {
            return Optional.of(ValueFlow.of(code));
        } catch (AnalyzerException e) {
            files.unchecked().add(name + " cannot be read (" + e + ")");
            return Optional.empty();
        }
    }

    /** Notes that a class has instances. A known library may call each of its own methods that the class overrides. */
    void addInstance(String name, @Nullable CodeSite from) {
        if (!files.isFollowed(name) || instancesByType.containsEntry(name, name)) {
            return;
        }
        initialize(name, from);
        for (ClassNode type : files.hierarchy(name)) {
            instancesByType.put(type.name, name);
            if (files.isFollowed(type.name)) {
                virtualCalls.get(type.name).forEach(call -> link(call, name));
            } else {
                type.methods.stream()
                        .filter(method -> !method.name.startsWith("<") && !Modifier.isStatic(method.access))
                        .forEach(method ->
                                files.resolve(name, method.name, method.desc).ifPresent(code -> addMethod(code, from)));
            }
        }
    }

    /** Adds the methods of a class whose name and descriptor begin with a prefix. */
    void addMethods(String owner, String prefix, @Nullable CodeSite from) {
        files.find(owner)
                .ifPresent(type -> type.methods.stream()
                        .filter(method -> (method.name + method.desc).startsWith(prefix))
                        .forEach(method -> addMethod(new MethodCode(type, method), from)));
    }

    /** Follows all that has been added, and returns whether there was anything. */
    boolean follow() {
        boolean hasWork = !pending.isEmpty();
        while (!pending.isEmpty()) {
            CodeSite site = pending.remove();
            AbstractInsnNode instruction = site.instruction();
            sites.put(instruction, site);
            if (instruction instanceof FieldInsnNode field) {
                followField(site, field);
            } else if (instruction instanceof LdcInsnNode constant && constant.cst instanceof Type type) {
                followTypes(type.getDescriptor(), site);
            } else if (!(instruction instanceof InvokeDynamicInsnNode
                    && site.flow().isOnlyLogged(instruction))) {
                MethodCode.callOf(instruction).ifPresent(call -> followCall(site, call));
            }
        }
        return hasWork;
    }

    private void followField(CodeSite site, FieldInsnNode field) {
        if (!files.isFollowed(field.owner)) {
            return;
        }
        if (field.getOpcode() == Opcodes.GETSTATIC || field.getOpcode() == Opcodes.GETFIELD) {
            readers.put(files.nameOf(field), site);
            pending.addAll(unreadInitializers.removeAll(files.nameOf(field)));
        } else {
            writers.put(files.nameOf(field), site);
        }
        if (field.getOpcode() == Opcodes.GETSTATIC || field.getOpcode() == Opcodes.PUTSTATIC) {
            initialize(files.ownerOf(field), site);
        }
    }

    private void followCall(CodeSite site, MethodInsnNode call) {
        if (site.instruction() instanceof InvokeDynamicInsnNode lambda) {
            addInstance(Type.getReturnType(lambda.desc).getInternalName(), site); // for its default methods
        }
        if (!files.isFollowed(call.owner)) {
            return;
        }
        if (call.name.equals("<init>") && !isOnThis(site)) {
            addInstance(call.owner, site);
        }
        boolean isVirtual = call.getOpcode() == Opcodes.INVOKEVIRTUAL || call.getOpcode() == Opcodes.INVOKEINTERFACE;
        if (isVirtual) {
            virtualCalls.put(call.owner, site);
            instancesByType.get(call.owner).forEach(instance -> link(site, instance));
        }
        link(site, call.owner); // The receiver may have been made out of sight.
    }

    private static boolean isOnThis(CodeSite call) {
        return call.code().method().name.equals("<init>")
                && call.flow()
                        .sources(call.instruction(), 0)
                        .contains(call.flow().parameters().getFirst());
    }

    private void link(CodeSite site, String receiver) {
        MethodCode.callOf(site.instruction())
                .flatMap(call -> files.resolve(receiver, call.name, call.desc))
                .ifPresent(target -> {
                    targets.put(site, target);
                    callers.put(target, site);
                    addMethod(target, site);
                });
    }

    /** A codec makes and reads the records that a class literal leads to: components, cases and answers. */
    private void followTypes(@Nullable String signature, CodeSite from) {
        if (signature != null) {
            NAMED_CLASS.matcher(signature).results().forEach(found -> followType(found.group(1), from));
        }
    }

    private void followType(String name, CodeSite from) {
        if (!decoded.add(name) || !files.isFollowed(name)) {
            return;
        }
        ClassNode type = files.find(name).orElseThrow();
        if (type.permittedSubclasses != null) {
            type.permittedSubclasses.forEach(each -> followType(each, from));
        }
        if (type.superName.equals("java/lang/Enum")) {
            addInstance(name, from);
        } else if (type.superName.equals("java/lang/Record")) {
            addInstance(name, from);
            followTypes(type.signature, from);
            StringBuilder constructor = new StringBuilder("<init>(");
            if (type.recordComponents != null) {
                for (RecordComponentNode component : type.recordComponents) {
                    constructor.append(component.descriptor);
                    addMethods(name, component.name + "()", from);
                    followTypes(component.signature == null ? component.descriptor : component.signature, from);
                }
            }
            addMethods(name, constructor + ")", from);
        }
    }
}
