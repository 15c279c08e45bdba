/**
 * The replicated state that records who runs a group and who may use it: parties and their keys, memberships,
 * proposals and approvals, access control, sanctions, and the active service versions. The executor calls these classes
 * when it runs an administrative command. Start with {@link org.kingcobra.bft.internal.execution.governance.Configurations}.
 *
 * <p>The code is deterministic, and does not depend on the executor.
 */
@NullMarked
package org.kingcobra.bft.internal.execution.governance;

import org.jspecify.annotations.NullMarked;
