package org.kingcobra.fusion.service;

import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.fusion.service.FusionRequests.SetPublic;

/** Decides who reads a channel. A customer reads only its own, those in which it is a sensor, and those that are public. */
final class ChannelAccess {
    private final FusionState state;

    /** A deleted channel's retained events are not public. */
    private final ServiceMap<String, Done> publicChannels;

    ChannelAccess(FusionState state) {
        this.state = state;
        publicChannels = state.service.since(2).map("public-channels", String.class, Done.class);
    }

    void setPublic(SetPublic command, Invocation call) {
        String name = state.owned(command.channel(), call).name();
        if (command.isPublic()) {
            publicChannels.put(name, Done.DONE);
        } else {
            publicChannels.remove(name);
        }
    }

    void forget(Channel deleted) {
        publicChannels.remove(deleted.name());
    }

    /** A calling service decides itself what it passes on. */
    boolean mayRead(String fullName, Requester reader) {
        return reader.callerName().isPresent()
                || !reader.isCustomer()
                || publicChannels.contains(fullName)
                || state.channels
                        .get(fullName)
                        .filter(channel -> channel.config().owner().equals(reader.client())
                                || channel.indexOf(reader.client()).isPresent())
                        .isPresent();
    }

    /** The channel that a query names, or a refusal. */
    Channel readable(String name, Requester reader) {
        Channel channel = state.channel(name, reader);
        if (!mayRead(channel.name(), reader)) {
            throw new RefusedException(CoreStatus.NOT_A_READER, FusionReason.CHANNEL_NOT_PUBLIC.with());
        }
        return channel;
    }
}
