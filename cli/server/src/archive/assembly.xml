<?xml version="1.0" encoding="UTF-8"?>
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0"
          xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 https://maven.apache.org/xsd/assembly-2.2.0.xsd">
    <id>server</id>
    <formats>
        <format>tar.gz</format>
    </formats>
    <baseDirectory>kingcobra</baseDirectory>
    <!-- These entries give the folders their mode, so that the umask of the installer does not hide them from the service's user. -->
    <fileSets>
        <fileSet>
            <directory>src/archive</directory>
            <outputDirectory>.</outputDirectory>
            <directoryMode>0755</directoryMode>
            <excludes>
                <exclude>*/**</exclude>
            </excludes>
        </fileSet>
        <fileSet>
            <directory>src/archive</directory>
            <outputDirectory>bin</outputDirectory>
            <directoryMode>0755</directoryMode>
            <excludes>
                <exclude>*/**</exclude>
            </excludes>
        </fileSet>
        <fileSet>
            <directory>src/archive</directory>
            <outputDirectory>lib</outputDirectory>
            <directoryMode>0755</directoryMode>
            <excludes>
                <exclude>*/**</exclude>
            </excludes>
        </fileSet>
    </fileSets>
    <files>
        <file>
            <source>src/archive/bin/kingcobra</source>
            <outputDirectory>bin</outputDirectory>
            <fileMode>0755</fileMode>
        </file>
        <file>
            <source>src/archive/bin/class-data.sh</source>
            <outputDirectory>bin</outputDirectory>
            <fileMode>0644</fileMode>
        </file>
        <file>
            <source>../../LICENSE</source>
            <fileMode>0644</fileMode>
        </file>
        <file>
            <source>src/archive/THIRD-PARTY.md</source>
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
                <exclude>org.jetbrains:annotations</exclude>
                <exclude>org.jspecify:jspecify</exclude>
                <!-- The server sends metrics as text, and this jar holds the binary format. -->
                <exclude>io.prometheus:prometheus-metrics-exposition-formats</exclude>
                <!-- The archive uses the TLS of the JRE, which is the same on all systems. docs/how-to/deploy.md shows how to add BoringSSL. -->
                <exclude>io.netty:netty-tcnative-boringssl-static</exclude>
                <exclude>io.netty:netty-tcnative-classes</exclude>
            </excludes>
        </dependencySet>
    </dependencySets>
</assembly>
