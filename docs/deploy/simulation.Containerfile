# The server's archive has no simulator. The context of this image is a folder from assemble.sh.
FROM eclipse-temurin:25-jre
COPY *.jar /opt/kingcobra/lib/
USER 10001:10001
ENTRYPOINT ["java", "-XX:MaxRAMPercentage=60", "-XX:+UseSerialGC", \
    "-cp", "/opt/kingcobra/lib/*", "org.kingcobra.launcher.Launcher"]
