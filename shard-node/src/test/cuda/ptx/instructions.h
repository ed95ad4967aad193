// What each opcode does, after NVIDIA's "Parallel Thread Execution ISA".
#pragma once
#include <map>

#include "kernel.h"

namespace ptx {

// Turns the operands of one instruction after another into registers.
class Operands {
  public:
    // The addresses of variables, by name.
    std::map<std::string, u64> symbols;
    // The current instruction's operands that have not been taken yet.
    std::deque<std::string> left;

    explicit Operands(Registers &registers);

    Register<u32> take(u32);
    Register<u64> take(u64);
    // Removes and returns the "+N" of the next operand, which is an address.
    int64_t take_offset();
    bool next_is_wide() const;

  private:
    Registers &registers;
    std::map<std::string, Register<u32>> narrow;
    std::map<std::string, Register<u64>> wide;

    template <typename Word>
    Register<Word> take_from(std::map<std::string, Register<Word>> &known);
};

// Knows whole opcodes alone, so that no modifier is ignored. Branches and barriers are not among them.
Action decode(const std::string &opcode, Operands &operands);

}  // namespace ptx
