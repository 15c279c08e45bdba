package org.kingcobra.docs;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePathScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/**
 * The Javadoc of a field or method, as Markdown.
 *
 * @param name the member's name
 * @param text the description, without its block tags
 * @param parameters each parameter's name and description
 */
record Javadoc(String name, String text, List<String> parameters) {
    private static final Pattern BLOCK_TAG = Pattern.compile("\n\\s*@(?=\\w)");

    /** Reads the documented members of a class in the order of their declaration, without those of its nested classes. */
    static List<Javadoc> ofMembers(String module, Class<?> type) throws IOException {
        Path file = Path.of(
                "../..", module, "src/main/java", type.getNestHost().getName().replace('.', '/') + ".java");
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            JavacTask task =
                    (JavacTask) compiler.getTask(null, files, null, null, null, files.getJavaFileObjects(file));
            Members members = new Members(Trees.instance(task), type.getSimpleName());
            for (CompilationUnitTree unit : task.parse()) {
                members.scan(unit, "");
            }
            return members.found;
        }
    }

    private static Javadoc parse(String name, String comment) {
        List<String> blocks = BLOCK_TAG.splitAsStream(markdown(comment)).toList();
        return new Javadoc(
                name,
                blocks.getFirst(),
                blocks.stream()
                        .skip(1)
                        .filter(block -> block.startsWith("param "))
                        .map(block -> block.strip().replaceFirst("param (\\w+)", "`$1`:"))
                        .toList());
    }

    private static String markdown(String comment) {
        return comment.replaceAll("\\{@linkplain\\s+\\S+\\s+([^}]*)}", "$1")
                .replaceAll("(?<=\\{@link)\\s+#", " ")
                .replaceAll("(\\{@link\\s+[\\w.]+)#", "$1.")
                .replaceAll("\\{@(?:code|link)\\s+([^}]*)}", "`$1`")
                .replaceAll("</?i>", "*")
                .replace("<p>", "");
    }

    /** The argument of each visit is the name of the enclosing class. */
    private static final class Members extends TreePathScanner<@Nullable Void, String> {
        private final List<Javadoc> found = new ArrayList<>();
        private final Trees trees;
        private final String wanted;

        Members(Trees trees, String wanted) {
            this.trees = trees;
            this.wanted = wanted;
        }

        @Override
        public @Nullable Void visitClass(ClassTree type, String enclosing) {
            return super.visitClass(type, type.getSimpleName().toString());
        }

        @Override
        public @Nullable Void visitMethod(MethodTree method, String enclosing) {
            add(method.getName().toString(), enclosing);
            return null;
        }

        @Override
        public @Nullable Void visitVariable(VariableTree field, String enclosing) {
            add(field.getName().toString(), enclosing);
            return null;
        }

        private void add(String name, String enclosing) {
            String comment = trees.getDocComment(getCurrentPath());
            if (comment != null && enclosing.equals(wanted)) {
                found.add(parse(name, comment));
            }
        }
    }
}
