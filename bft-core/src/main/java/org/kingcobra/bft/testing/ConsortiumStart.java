package org.kingcobra.bft.testing;

import com.google.common.collect.Maps;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Governance.MoreApprovalsNeededException;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.testing.ConsortiumSetup.Step;

/** Brings a new group, which runs in real time, into the state that a {@link ConsortiumSetup} describes. */
final class ConsortiumStart {
    private final ConsortiumSetup setup;
    private final NamedClients clients;
    private int proposals;

    ConsortiumStart(ConsortiumSetup setup, NamedClients clients) {
        this.setup = setup;
        this.clients = clients;
    }

    @SuppressWarnings("IllegalCatch") // The exception is thrown again.
    static RunningConsortium embedded(ConsortiumSetup setup, GroupOptions options) {
        options.folder().ifPresent(folder -> requireEmpty(folder.path()));
        ReplicaGroup group = Replicas.embedded(
                setup.parties().size(),
                options.withParties(Maps.toMap(setup.parties(), setup::id), setup.threshold()),
                setup.mounts().toArray(Mount[]::new));
        try {
            NamedClients clients = new ConnectedClients(setup.keys(), group::client);
            return new RunningConsortium(group, clients, setup.applyTo(clients));
        } catch (RuntimeException | Error e) {
            group.close();
            throw e;
        }
    }

    private static void requireEmpty(Path folder) {
        try (Stream<Path> files = Files.isDirectory(folder) ? Files.list(folder) : Stream.empty()) {
            if (files.findAny().isPresent()) {
                throw new IllegalArgumentException("the folder " + folder
                        + " is not empty, so the set-up could run twice on one state: choose a new folder");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Permits the clients, sends the set-up, and starts the participants, which the result stops. */
    @SuppressWarnings("IllegalCatch") // The exception is thrown again.
    Client.Subscription run() {
        setup.permits()
                .forEach((name, party) -> new GroupAuthority(clients.client(party)).permit(clients.identity(name)));
        for (Step step : setup.steps()) {
            switch (step) {
                case Step.Once(var sender, var command) -> send(sender, command);
                case Step.ForEachClient(var command) ->
                    setup.clientNames().forEach(name -> send(ConsortiumSetup.OPERATOR, command.apply(setup.id(name))));
            }
        }
        List<Client.Subscription> started = new ArrayList<>();
        Client.Subscription all = () -> started.reversed().forEach(Client.Subscription::close);
        try {
            setup.participants().forEach(participants -> started.add(participants.start(clients)));
            return all;
        } catch (RuntimeException | Error e) {
            all.close();
            throw e;
        }
    }

    private void send(String sender, Command<?> command) {
        try {
            if (!sender.equals(ConsortiumSetup.OPERATOR)) {
                clients.client(sender).call(command);
            } else if (!runsWithoutApproval(command)) {
                approve(command);
            }
        } catch (RefusedException e) {
            throw new IllegalStateException(
                    "the group has refused the set-up command " + command + " of " + sender + ": " + e.getMessage(), e);
        } catch (MoreApprovalsNeededException e) {
            throw new IllegalStateException(
                    "the set-up command " + command + " requires the approval of several parties: pass it to setUp", e);
        }
    }

    private boolean runsWithoutApproval(Command<?> command) {
        try {
            clients.client(ConsortiumSetup.OPERATOR).call(command);
            return true;
        } catch (RefusedException e) {
            if (e.is(CoreStatus.NOT_THE_AUTHORITY)) {
                return false;
            }
            throw e;
        }
    }

    /** Parties that send the same command under the same id approve one proposal. */
    private void approve(Command<?> command) {
        String id = "set-up-" + ++proposals;
        for (String party : setup.parties().subList(0, setup.threshold())) {
            try {
                new GroupAuthority(clients.client(party)).withId(id).proposeRequest(command);
                return;
            } catch (MoreApprovalsNeededException _) {
                // The next party approves.
            }
        }
        throw new IllegalStateException("a majority of the parties has approved " + command + ", but it has not run");
    }
}
