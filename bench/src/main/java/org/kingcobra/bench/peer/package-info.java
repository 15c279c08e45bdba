/**
 * The published BFT-SMaRt artifact unchanged, under our load generators: four replicas with a given service, called
 * through its bundled clients. Beside the engine adapter the
 * only package that may import {@code bftsmart..} (docs/decisions/0008); may use threads, clocks and sockets. Open
 * {@link org.kingcobra.bench.peer.BareGroup} first.
 */
@NullMarked
package org.kingcobra.bench.peer;

import org.jspecify.annotations.NullMarked;
