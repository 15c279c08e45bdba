package org.kingcobra.bft.internal.execution.determinism;

import com.google.common.collect.Sets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.kingcobra.bft.GroupStartException;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.internal.determinism.ServiceCode;

/**
 * The releases that one replica has run. It keeps that replica from starting changed code under an unchanged version.
 *
 * <p>Such a replica would answer differently from its peers, and more than f of them would split the group. Replicas
 * cannot compare their code with each other, because parties may use different compilers. So each compares a release with
 * its own earlier ones that have the same newest version. That version need not be active, because a peer may still run
 * the earlier release when it becomes so.
 *
 * @param releases in the order of their last starts
 */
public record ReleaseHistory(List<ServiceCode> releases) {
    public static final ReleaseHistory EMPTY = new ReleaseHistory(List.of());

    private static final int RELEASES_PER_SERVICE_MAX = 32;

    /**
     * The history after a start with these services. The caller keeps it only if that start succeeds.
     *
     * @throws GroupStartException if a service's code has changed without a new version or a declaration
     */
    public ReleaseHistory afterStart(int replicaId, List<Mount> mounts) {
        List<ServiceCode> next = new ArrayList<>(releases);
        List<String> refusals = new ArrayList<>();
        for (Mount mount : mounts) {
            ServiceCode code = CheckedMounts.codeOf(mount);
            List<ServiceCode> earlier = releases.stream()
                    .filter(each -> each.service().equals(code.service()))
                    .toList();
            List<ServiceCode> sameVersion = earlier.stream()
                    .filter(each -> each.version() == code.version())
                    .toList();
            if (!sameVersion.isEmpty()
                    && !sameVersion.contains(code)
                    && !mount.identicalCodeIds().contains(code.id())) {
                int newest = earlier.stream().mapToInt(ServiceCode::version).reduce(0, Math::max);
                refusals.add(refusal(sameVersion.getLast(), code, newest + 1));
            }
            if (!next.remove(code) && earlier.size() >= RELEASES_PER_SERVICE_MAX) {
                next.remove(earlier.getFirst());
            }
            next.add(code);
        }
        if (!refusals.isEmpty()) {
            throw new GroupStartException(
                    "replica " + replicaId + " does not start: "
                            + String.join(". Also, ", refusals)
                            + ". Its files are kept, and the previous release still starts. See docs/how-to/release-a-change.md");
        }
        return new ReleaseHistory(List.copyOf(next));
    }

    private static String refusal(ServiceCode before, ServiceCode now, int nextVersion) {
        Set<String> changed =
                new TreeSet<>(Sets.union(before.hashes().keySet(), now.hashes().keySet()));
        changed.removeIf(
                name -> Objects.equals(before.hashes().get(name), now.hashes().get(name)));
        return "the code of the service " + now.service() + " has changed in " + String.join(", ", changed)
                + ", but its newest version is still " + now.version() + ", so this release could split the group."
                + " Keep the old behavior, and put the change under a new version, with service.since(" + nextVersion
                + ") or Mount.withVersions. Or, if it behaves identically for every request, unlike a bug fix, declare"
                + " that with --identical-behavior " + now.id() + " or mount.withIdenticalBehavior(\"" + now.id()
                + "\")";
    }
}
