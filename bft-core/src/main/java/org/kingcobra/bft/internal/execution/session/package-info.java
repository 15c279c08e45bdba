/**
 * Client sessions, which provide exactly-once execution. A client resends a command when the reply is lost, so replicas
 * remember which operations they have executed, and with what results. Start with
 * {@link org.kingcobra.bft.internal.execution.session.ClientTable}.
 *
 * <p>The code is deterministic, and does not depend on the executor.
 */
@NullMarked
package org.kingcobra.bft.internal.execution.session;

import org.jspecify.annotations.NullMarked;
