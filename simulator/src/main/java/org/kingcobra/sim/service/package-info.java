/**
 * Simulation of typed services: drawn records as requests, and the service alone as the oracle.
 */
@NullMarked
package org.kingcobra.sim.service;

import org.jspecify.annotations.NullMarked;
