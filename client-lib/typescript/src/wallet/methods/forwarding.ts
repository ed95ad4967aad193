/** What a wallet is for: the user's accounts, and what the user signs or sends. */
const OF_THE_WALLET = new RegExp(
  '^(wallet_\\w+|personal_\\w+|eth_(accounts|requestAccounts|coinbase|sign|signTransaction|signTypedData\\w*' +
    '|sendTransaction|sendRawTransaction|decrypt|getEncryptionPublicKey))$',
);

/** What names no account, transaction or filter. */
const OF_THE_CHAIN = new RegExp(
  '^(net_\\w+|web3_clientVersion|eth_(gasPrice|maxPriorityFeePerGas|blobBaseFee|feeHistory|syncing|newBlockFilter' +
    '|getFilterChanges|uninstallFilter|getBlock\\w+|getUncle\\w+))$',
);

export function isOfTheWallet(method: string): boolean {
  return OF_THE_WALLET.test(method);
}

/** Returns whether a method tells `fallback` nothing that the user has not chosen to. */
export function isHarmless(method: string): boolean {
  return isOfTheWallet(method) || OF_THE_CHAIN.test(method);
}
