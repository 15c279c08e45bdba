package org.kingcobra.arbiter;

import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.Context;
import org.kingcobra.bft.Context.DomainEvent;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.model.ClientId;

/** What the arbiters need of the services mounted below; called within a command, deterministic. */
public interface Neighbours {
    /** The accusation that an event makes, if it makes one. */
    Optional<Accusation> accusation(DomainEvent event, Context context);

    /** What the services know about a case when its file is closed. */
    Facts facts(CaseFile file, Context context);

    /**
     * Takes money from somebody. Nobody gets it: who could gain by a conviction might bring about what it punishes.
     *
     * @return how much was taken, at most {@code amountMax}
     */
    long fine(ClientId offender, long amountMax, Ordered cause, Context context);

    /** Refuses service to somebody from now on. */
    void refuse(ClientId offender, Context context);

    /** Serves somebody again whom {@link #refuse} refused, however often. */
    void readmit(ClientId offender, Context context);

    /** A case of testimony lost its place before it was judged: its complainants may report again. */
    void notHeard(CaseFile file, Context context);

    /**
     * Facts and where the disputed coins have been.
     *
     * @param exhibits without submitter, none of them {@link Finding#isProof()}
     */
    record Facts(List<Exhibit> exhibits, List<TrailReference> trails) {
        public static final Facts NONE = new Facts(List.of(), List.of());

        public Facts {
            exhibits = List.copyOf(exhibits);
            trails = List.copyOf(trails);
        }
    }
}
