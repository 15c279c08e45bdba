/** Tests across releases of KingCobra: stored files, released clients, and a switch to a simulated next release. */
@NullMarked
package org.kingcobra.upgrade;

import org.jspecify.annotations.NullMarked;
