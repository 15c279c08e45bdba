package org.kingcobra.bft.internal.order;

/** The index of the protocol: each message goes to the handler that is named after it. */
final class MessageHandlers {
    final LeaderChange leaderChange;
    final CheckpointHandler checkpoints;
    final ForwardHandler forwards;
    final StatusHandler statuses;
    private final ProposeHandler proposals;
    private final CastHandler votes;
    private final StopHandler stops;
    private final StopDataHandler stopData;
    private final SyncHandler syncs;
    private final FetchBatchHandler fetches;
    private final FoundBatchHandler batches;
    private final DecidedHandler decisions;
    private final StableCheckpointHandler stableCheckpoints;

    MessageHandlers(OrderState state, LeaderTimeout patience, Fetching fetching) {
        PeerRateLimit rations = new PeerRateLimit(state);
        syncs = new SyncHandler(state, patience);
        stopData = new StopDataHandler(state, syncs);
        leaderChange = new LeaderChange(state, patience, stopData);
        stops = new StopHandler(state, leaderChange);
        proposals = new ProposeHandler(state, leaderChange);
        votes = new CastHandler(state, leaderChange, proposals);
        checkpoints = new CheckpointHandler(state, patience);
        stableCheckpoints = new StableCheckpointHandler(state, checkpoints);
        statuses = new StatusHandler(state, stopData, checkpoints, rations);
        forwards = new ForwardHandler(state);
        fetches = new FetchBatchHandler(state, rations);
        batches = new FoundBatchHandler(state, fetching);
        decisions = new DecidedHandler(state);
    }

    void handle(int from, Message message) {
        message.visit(new MessagesOf(from));
    }

    private final class MessagesOf implements Message.Visitor {
        private final int from;

        MessagesOf(int from) {
            this.from = from;
        }

        @Override
        public void propose(Message.Propose message) {
            proposals.handle(message);
        }

        @Override
        public void cast(Message.Cast message) {
            votes.handle(from, message);
        }

        @Override
        public void stop(Message.Stop message) {
            stops.handle(message);
        }

        @Override
        public void stopData(Message.StopData message) {
            stopData.handle(message.data());
        }

        @Override
        public void sync(Message.Sync message) {
            syncs.handle(message);
        }

        @Override
        public void checkpoint(Message.Checkpoint message) {
            checkpoints.handle(message);
        }

        @Override
        public void status(Message.Status message) {
            statuses.handle(from, message);
        }

        @Override
        public void forward(Message.Forward message) {
            forwards.handle(from, message);
        }

        @Override
        public void fetchBatch(Message.FetchBatch message) {
            fetches.handle(from, message);
        }

        @Override
        public void foundBatch(Message.FoundBatch message) {
            batches.handle(message);
        }

        @Override
        public void decided(Message.Decided message) {
            decisions.handle(message);
        }

        @Override
        public void stableCheckpoint(Message.StableCheckpoint message) {
            stableCheckpoints.handle(message);
        }
    }
}
