/** The reports of a running group: its health, its convictions, its services and its metrics. */
@NullMarked
package org.kingcobra.bft.status;

import org.jspecify.annotations.NullMarked;
