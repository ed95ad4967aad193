// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.28;

/// Zero where there is no token. Both tests stop an EVM that runs ahead without the token's code.
function balanceIn(address token, address user) view returns (uint256) {
    if (token == address(0)) return user.balance;
    if (token.code.length == 0) return 0;
    (bool ok, bytes memory answer) = token.staticcall(abi.encodeWithSignature("balanceOf(address)", user));
    return ok && answer.length >= 32 ? abi.decode(answer, (uint256)) : 0;
}

function balancesOf(address[] memory users, address[] memory tokens) view returns (uint256[] memory found) {
    found = new uint256[](users.length * tokens.length);
    for (uint256 i; i < found.length; i++) found[i] = balanceIn(tokens[i % tokens.length], users[i / tokens.length]);
}

/// Has the interface of the contract by which MetaMask detects tokens.
contract BalanceChecker {
    function balances(address[] memory users, address[] memory tokens) external view returns (uint256[] memory) {
        return balancesOf(users, tokens);
    }
}

/// For a call without `to`: its constructor returns the balances in place of code.
contract DeploylessBalances {
    constructor(address[] memory users, address[] memory tokens) {
        bytes memory answer = abi.encode(balancesOf(users, tokens));
        assembly { return(add(answer, 32), mload(answer)) }
    }
}

/// Like the lenses by which wallets such as Kohaku read a portfolio: it also asks each token how to display it.
contract DeploylessTokens {
    struct Token { uint256 balance; uint256 decimals; string symbol; string name; }

    constructor(address[] memory users, address[] memory tokens) {
        Token[] memory found = new Token[](users.length * tokens.length);
        for (uint256 i; i < found.length; i++) {
            Named token = Named(tokens[i % tokens.length]);
            if (address(token).code.length == 0) continue;
            found[i] = Token(balanceIn(address(token), users[i / tokens.length]), token.decimals(), token.symbol(), token.name());
        }
        // A constructor may return 24 KiB at most, and 200 such tokens take more.
        bytes memory answer = abi.encode(found.length, keccak256(abi.encode(found)));
        assembly { return(add(answer, 32), mload(answer)) }
    }
}

interface Named {
    function decimals() external view returns (uint8);
    function symbol() external view returns (string memory);
    function name() external view returns (string memory);
}
