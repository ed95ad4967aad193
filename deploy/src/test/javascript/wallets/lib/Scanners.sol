// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.0;

// Each scans candidates twice, while one gate and then the other is still a placeholder: first to have the cached ones
// handed over, then to tell them from placeholders. If it finds one, it reads a marker. It ignores the first candidates,
// which its own waves fetch.
struct Scan { address[2] gates; uint160 first; uint160 count; uint160 ignored; address marker; }

interface Balances { function balanceOf(address holder) external view returns (uint256); }

contract AccountScanner {
    function scan(Scan memory s, Balances token, bool byCodeSize) external view {
        bool isSecond = token.balanceOf(s.gates[0]) != 0;
        if (isSecond && token.balanceOf(s.gates[1]) != 0) return;
        bool found;
        (uint160 from, uint160 end) = (s.first + s.ignored, s.first + s.count);
        for (uint160 one = s.first; one < end; one++) {
            bool isCached = byCodeSize ? address(one).code.length != 1 : address(one).balance != 1 << 160;
            if (isCached && one >= from) found = true;
        }
        if (found && isSecond) token.balanceOf(s.marker);
    }
}

// It runs in place of a token's code. A frame ends after 40 placeholders, so it takes many.
contract SlotScanner {
    mapping(address => uint256) balances;

    function scan(Scan memory s) external view returns (uint256) {
        bool isSecond = balances[s.gates[0]] != 0;
        if (isSecond && balances[s.gates[1]] != 0) return 0;
        bool found;
        for (uint160 i = 0; i < s.count; i += 30) {
            if (this.holds(s.first + i) && i >= s.ignored) found = true;
        }
        return found && isSecond ? s.marker.balance : 0;
    }

    function holds(uint160 first) external view returns (bool any) {
        for (uint160 one = first; one < first + 30; one++) {
            if (balances[address(one)] != 0) any = true;
        }
    }
}
