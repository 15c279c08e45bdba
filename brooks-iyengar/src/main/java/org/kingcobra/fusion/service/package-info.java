/**
 * The replicated fusion service and its client: channels of sensors, rounds of signed readings, and evidence against
 * faulty sensors. The service uses no clock, thread, random source or file.
 *
 * <p>Clients start with {@link org.kingcobra.fusion.service.FusionClient}.
 * {@link org.kingcobra.fusion.service.FusionService} is the service itself.
 */
@NullMarked
@Namespace("fusion")
package org.kingcobra.fusion.service;

import org.jspecify.annotations.NullMarked;
import org.kingcobra.bft.schema.Namespace;
