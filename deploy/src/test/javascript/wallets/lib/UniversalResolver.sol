// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.0;

interface Registry {
    function resolver(bytes32 node) external view returns (address);
}

/// Stands for the `resolve` of ENS's Universal Resolver, without wildcards, before ENS's own registry and resolver.
contract UniversalResolver {
    error ResolverNotFound(bytes name);

    Registry private immutable registry;

    constructor(Registry ens) {
        registry = ens;
    }

    function resolve(bytes calldata name, bytes calldata data) public view returns (bytes memory, address) {
        address resolver = registry.resolver(namehash(name));
        if (resolver == address(0)) revert ResolverNotFound(name);
        (bool ok, bytes memory result) = resolver.staticcall(data);
        if (!ok) assembly { revert(add(result, 32), mload(result)) }
        return (result, resolver);
    }

    function resolveWithGateways(bytes calldata name, bytes calldata data, string[] calldata)
        external view returns (bytes memory, address)
    {
        return resolve(name, data);
    }

    /// Hashes a name in DNS wire format.
    function namehash(bytes calldata name) private pure returns (bytes32) {
        uint256 end = 1 + uint8(name[0]);
        return end == 1 ? bytes32(0) : keccak256(abi.encodePacked(namehash(name[end:]), keccak256(name[1:end])));
    }
}

/// A resolver whose names are kept by a server (EIP-3668).
contract OffchainResolver {
    error OffchainLookup(address sender, string[] urls, bytes callData, bytes4 callback, bytes extraData);

    string[] private urls;

    constructor(string memory url) {
        urls.push(url);
    }

    fallback() external {
        revert OffchainLookup(address(this), urls, msg.data, msg.sig, "");
    }
}
