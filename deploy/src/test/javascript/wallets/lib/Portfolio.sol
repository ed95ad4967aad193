// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.28;

/// A token whose code differs by its factor, which also shows which implementation has answered.
contract Token {
    mapping(address => uint256) internal held;
    uint256 internal immutable factor;
    constructor(uint256 own) { factor = own; }
    function give(address to, uint256 amount) external { held[to] += amount; }
    function balanceOf(address holder) external view returns (uint256) { return held[holder] * factor; }
    function decimals() external pure returns (uint8) { return 18; }
}

contract Proxy {
    uint256 internal unused;
    address internal implementation;
    function upgrade(uint256 factor) external { implementation = address(new Token(factor)); }
    fallback(bytes calldata data) external returns (bytes memory result) {
        (, result) = implementation.delegatecall(data);
    }
}

/// Reads a guessed address in its warm-up, to see by the wallet's bursts whether the guess was right.
contract Spy {
    address internal immutable guess;
    constructor(address guessed) { guess = guessed; }
    function decimals() external view returns (uint256) { return guess.balance; }
}

/// Has the interface of MetaMask's balance checker.
contract Checker {
    function balances(address[] calldata users, address[] calldata tokens) external view returns (uint256[] memory found) {
        found = new uint256[](users.length * tokens.length);
        for (uint256 i; i < found.length; i++) {
            address token = tokens[i % tokens.length];
            if (token.code.length == 0) continue;
            (bool ok, bytes memory result) = token.staticcall(abi.encodeCall(Token.balanceOf, users[i / tokens.length]));
            if (ok && result.length == 32) found[i] = abi.decode(result, (uint256));
        }
    }
}
