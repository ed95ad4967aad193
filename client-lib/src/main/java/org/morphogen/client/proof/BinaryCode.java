package org.morphogen.client.proof;

/** The code of an account of the binary tree, whose proof covers the code's hash or is the delegation itself. Immutable. */
public final class BinaryCode {
    private final BinaryAccount account;
    private final byte[] code;

    public BinaryCode(BinaryAccount account, byte[] code) {
        this.account = account;
        this.code = code.clone();
    }

    public BinaryAccount account() {
        return account;
    }

    /** Returns a copy of the code, which is empty for an account without code. */
    public byte[] code() {
        return code.clone();
    }

    @Override
    public String toString() {
        return "BinaryCode[hidden, asOf=" + account.asOf() + "]";
    }
}
