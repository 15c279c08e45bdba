----------------------------- MODULE Simulation -----------------------------
(* With a window of two and three regencies, there are too many states to  *)
(* enumerate, so TLC samples random behaviors.  If all steps were equally  *)
(* likely, the replicas would reach the last regency before they vote.     *)
(* So only every tenth step may execute, restart or begin a new regency.   *)
EXTENDS Ordering

VARIABLE step

Tick == step' = (step + 1) % 10

SampledNext ==
    \/ \E i \in Correct :
        \/ \E s \in Sequences, v \in Votable : (Write(i, s, v) /\ Tick) \/ (Accept(i, s, v) /\ Tick)
        \/ \E r \in Regencies : (Show(i, r) /\ Tick) \/ (Start(i, r) /\ Tick)
        \/ \E j \in Correct : Stop(i, promised[j]) /\ Tick
        \/ step = 5 /\ Execute(i) /\ Tick
        \/ step = 0 /\ Restart(i) /\ Tick
        \/ step = 0 /\ promised[i] < LastRegency /\ Stop(i, promised[i] + 1) /\ Tick
    \/ UNCHANGED vars /\ Tick

Sampled == Init /\ step = 1 /\ [][SampledNext]_<<vars, step>>
=============================================================================
