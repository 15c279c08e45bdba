package org.kingcobra.codec;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Lists;
import com.google.protobuf.AnyProto;
import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DurationProto;
import com.google.protobuf.SourceContextProto;
import com.google.protobuf.TimestampProto;
import com.google.protobuf.TypeProto;
import com.google.protobuf.WrappersProto;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** Runs the {@code protoc} that the build has fetched. It lies beside protobuf-java in Maven's repository. */
final class Protoc {
    private static final ImmutableList<FileDescriptor> IMPORTS = ImmutableList.of(
            AnyProto.getDescriptor(),
            DescriptorProtos.getDescriptor(),
            DurationProto.getDescriptor(),
            SourceContextProto.getDescriptor(),
            TimestampProto.getDescriptor(),
            TypeProto.getDescriptor(),
            WrappersProto.getDescriptor());

    private Protoc() {}

    /** Parses a file that imports only protobuf's own, and generates code from it. It fails on any error or warning. */
    static FileDescriptor parse(Path folder, String text) throws IOException {
        Files.writeString(folder.resolve("drawn.proto"), text);
        Files.write(
                folder.resolve("imports.bin"),
                FileDescriptorSet.newBuilder()
                        .addAllFile(Lists.transform(IMPORTS, FileDescriptor::toProto))
                        .build()
                        .toByteArray());
        Process protoc = new ProcessBuilder(
                        executable(folder).toString(),
                        "-I.",
                        "--descriptor_set_in=imports.bin",
                        "--descriptor_set_out=drawn.bin",
                        "--python_out=.",
                        "drawn.proto")
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        assertEquals("", new String(protoc.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
        assertEquals(0, protoc.onExit().join().exitValue());
        FileDescriptorProto file = FileDescriptorSet.parseFrom(Files.readAllBytes(folder.resolve("drawn.bin")))
                .getFile(0);
        try {
            return FileDescriptor.buildFrom(file, IMPORTS.toArray(FileDescriptor[]::new));
        } catch (DescriptorValidationException e) {
            throw new AssertionError("protobuf-java refuses a file that protoc accepts", e);
        }
    }

    private static Path executable(Path folder) throws IOException {
        Path version =
                requireNonNull(SourceCompiler.locationOf(ByteString.class).getParent());
        // The runtime may be newer than the compiler that the build has downloaded.
        try (Stream<Path> files = Files.walk(version.resolve("../../protoc"), 2)) {
            Path found = files.filter(file -> file.toString().endsWith(".exe"))
                    .max(Comparator.comparing(file -> file.toString().contains("protoc-3.25.")))
                    .orElseThrow();
            Path copy = Files.copy(found, folder.resolve("protoc.exe"));
            assertTrue(copy.toFile().setExecutable(true));
            return copy;
        }
    }
}
