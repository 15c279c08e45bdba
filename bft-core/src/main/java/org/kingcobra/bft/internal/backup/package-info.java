/** Takes backups, and reads the certified state from a backup or from replicas' folders (docs/how-to/recover.md). */
@NullMarked
package org.kingcobra.bft.internal.backup;

import org.jspecify.annotations.NullMarked;
