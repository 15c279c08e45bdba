package org.kingcobra.fusion.service;

import com.google.protobuf.ByteString;

/**
 * One piece of evidence against a sensor.
 *
 * @param bytes an encoded {@link EquivocationProof} or {@link ContractEvidence}, as the kind says
 */
public record SensorEvidence(AccusationKind kind, long round, ByteString bytes) {}
