package org.kingcobra.bft.internal.determinism;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Maps;
import com.google.common.collect.TreeMultimap;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.objectweb.asm.Handle;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.IincInsnNode;
import org.objectweb.asm.tree.IntInsnNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.JumpInsnNode;
import org.objectweb.asm.tree.LabelNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.LookupSwitchInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.MultiANewArrayInsnNode;
import org.objectweb.asm.tree.TableSwitchInsnNode;
import org.objectweb.asm.tree.TypeInsnNode;
import org.objectweb.asm.tree.VarInsnNode;

/**
 * Hashes the instructions that a service reaches, class by class, and the resources that it names. Debug information, the
 * order of methods and the numbers of lambdas do not count, so neither a rebuild nor an edit of other methods changes a
 * hash.
 *
 * <p>Replicas store these hashes. See {@link ServiceCode#ALGORITHM} before you change them, or what {@link ReachedCode}
 * reaches.
 */
final class CodeHashes {
    private static final String LAMBDA_BODY = "lambda$";

    private final ClassFiles files;
    private final ReachedCode reached;
    private final Map<MethodCode, Long> methods = new HashMap<>();

    CodeHashes(ClassFiles files, ReachedCode reached) {
        this.files = files;
        this.reached = reached;
    }

    /** @param others what counts besides the instructions, by class, such as the validation rules of requests */
    SortedMap<String, Long> byClass(Map<String, ?> others) {
        TreeMultimap<String, Long> parts = TreeMultimap.create();
        others.forEach((name, other) -> parts.put(name, ServiceCode.hash(other.toString())));
        for (MethodCode code :
                reached.sites().stream().map(CodeSite::code).distinct().toList()) {
            ClassNode owner = code.owner();
            String name = owner.name.replace('/', '.');
            parts.put(name, hashOf(code));
            if (!reached.instances(owner.name).isEmpty()) {
                parts.put(name, ServiceCode.hash(owner.superName + owner.interfaces));
            }
        }
        return ImmutableSortedMap.copyOf(
                Maps.transformValues(parts.asMap(), each -> ServiceCode.hash(each.toString())));
    }

    /**
     * The resources that a string constant names. The service may read them through a helper or a library, so every constant
     * counts. {@link Hazard#RESOURCE} refuses other names.
     */
    Map<String, Long> byResource() {
        Map<String, Long> hashes = new HashMap<>();
        reached.sites().stream().flatMap(this::resourcesAt).distinct().forEach(name -> {
            ByteString bytes = files.resource(name);
            if (!bytes.isEmpty()) {
                hashes.put("/" + name, ServiceCode.hash(bytes));
            }
        });
        return hashes;
    }

    private Stream<String> resourcesAt(CodeSite site) {
        if (site.calls(Hazard.BUNDLE)) {
            return reached.origins(site, 0).stream()
                    .flatMap(origin -> origin.text().stream())
                    .map(bundle -> bundle.replace('.', '/'))
                    .flatMap(path -> Stream.of(path + ".properties", path + ".class"));
        }
        return site.text().stream()
                .map(name -> name.replaceFirst("^classpath:/?", "/")) // Spring's spelling
                .filter(name -> name.matches(".*[^/.]"))
                .flatMap(name -> name.startsWith("/")
                        ? Stream.of(name.substring(1))
                        : Stream.concat(Stream.of(""), files.packages()).map(folder -> folder + name));
    }

    private long hashOf(MethodCode code) {
        Long known = methods.putIfAbsent(code, 0L);
        if (known != null) {
            return known;
        }
        MethodNode method = code.method();
        List<AbstractInsnNode> instructions = new ArrayList<>();
        Map<LabelNode, Integer> positions = new HashMap<>();
        for (AbstractInsnNode each : method.instructions) {
            if (each instanceof LabelNode label) {
                positions.put(label, instructions.size());
            } else if (each.getOpcode() >= 0 && reached.reaches(each)) {
                instructions.add(each);
            }
        }
        List<Object> parts =
                new ArrayList<>(List.of(method.name.contains(LAMBDA_BODY) ? "" : method.name, method.desc));
        instructions.forEach(each -> parts.add(List.of(each.getOpcode(), operandsOf(each))));
        method.tryCatchBlocks.stream()
                .filter(block -> reached.reaches(block.handler))
                .forEach(
                        block -> parts.add(List.of(block.start, block.end, block.handler, String.valueOf(block.type))));
        long hash = ServiceCode.hash(textOf(parts, positions));
        methods.put(code, hash);
        return hash;
    }

    private static Object operandsOf(AbstractInsnNode instruction) {
        return switch (instruction) {
            case IntInsnNode number -> number.operand;
            case VarInsnNode local -> local.var;
            case IincInsnNode increment -> List.of(increment.var, increment.incr);
            case LdcInsnNode constant -> constant.cst;
            case TypeInsnNode type -> type.desc;
            case MultiANewArrayInsnNode array -> List.of(array.desc, array.dims);
            case FieldInsnNode field -> List.of(field.owner, field.name, field.desc);
            case JumpInsnNode jump -> jump.label;
            case TableSwitchInsnNode table -> List.of(table.min, table.labels, table.dflt);
            case LookupSwitchInsnNode lookup -> List.of(lookup.keys, lookup.labels, lookup.dflt);
            case InvokeDynamicInsnNode dynamic ->
                List.of(dynamic.name, dynamic.desc, dynamic.bsm, Arrays.asList(dynamic.bsmArgs));
            default -> MethodCode.signature(instruction);
        };
    }

    private String textOf(Object operand, Map<LabelNode, Integer> positions) {
        return switch (operand) {
            case List<?> list ->
                list.stream().map(each -> textOf(each, positions)).toList().toString();
            case LabelNode label -> "@" + positions.get(label);
            case Handle body
            when body.getName().contains(LAMBDA_BODY) ->
                LAMBDA_BODY
                        + files.resolve(body.getOwner(), body.getName(), body.getDesc())
                                .map(this::hashOf)
                                .orElse(0L);
            // The decimal digits differ between JDKs.
            case Double _, Float _ -> Double.toHexString(((Number) operand).doubleValue());
            case String text -> text.length() + ":" + text;
            default -> operand.toString();
        };
    }
}
