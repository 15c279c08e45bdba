package org.kingcobra.bench.features;

/** One run of {@code kingcobra client} for each request, as in a script. */
final class ShellDoor extends JsonDoor {
    private final Site site;

    ShellDoor(Site site) {
        super(site);
        this.site = site;
    }

    @Override
    protected synchronized String send(String service, String name, boolean isCommand, String json) {
        return Programs.kingcobra(
                site.folder(),
                "client",
                "--config=" + site.configFile(),
                "--as=" + Site.CALLER,
                "call",
                service + "." + name,
                json);
    }
}
