package org.morphogen.coordinator.cluster.membership;

/** Which nodes get something to hold. */
public enum Admission {
    /** Every node that registers. */
    ANY,
    /** Those that an administrator has approved. */
    APPROVED
}
