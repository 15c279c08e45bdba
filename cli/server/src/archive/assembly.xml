<?xml version="1.0" encoding="UTF-8"?>
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0"
          xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 https://maven.apache.org/xsd/assembly-2.2.0.xsd">
    <id>server</id>
    <formats>
        <format>tar.gz</format>
    </formats>
    <baseDirectory>kingcobra</baseDirectory>
    <files>
        <file>
            <source>src/archive/bin/kingcobra</source>
            <outputDirectory>bin</outputDirectory>
            <fileMode>0755</fileMode>
        </file>
        <file>
            <source>../../LICENSE</source>
            <fileMode>0644</fileMode>
        </file>
    </files>
    <dependencySets>
        <dependencySet>
            <outputDirectory>lib</outputDirectory>
            <fileMode>0644</fileMode>
            <useStrictFiltering>true</useStrictFiltering>
            <excludes>
                <!-- These jars hold only annotations, or nothing. -->
                <exclude>com.google.errorprone:error_prone_annotations</exclude>
                <exclude>com.google.j2objc:j2objc-annotations</exclude>
                <exclude>com.google.guava:listenablefuture</exclude>
                <exclude>org.jspecify:jspecify</exclude>
                <!-- The archive has native TLS for Linux. Other systems use the TLS of the JRE. -->
                <exclude>io.netty:netty-tcnative-boringssl-static:jar:osx-*</exclude>
                <exclude>io.netty:netty-tcnative-boringssl-static:jar:windows-*</exclude>
            </excludes>
        </dependencySet>
    </dependencySets>
</assembly>
