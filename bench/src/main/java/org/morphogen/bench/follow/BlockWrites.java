package org.morphogen.bench.follow;

/** How many accounts and slots a made block changes, and how many it creates beside those. */
public record BlockWrites(int accounts, int newAccounts, int slots, int newSlots) {}
