// Runs the warps of each block from barrier to barrier.
#include <map>
#include <numeric>
#include <random>

#include "state_spaces.h"

namespace ptx {
namespace {

constexpr size_t ENDED = SIZE_MAX;

// A warp on its way to the next barrier. Of divergent lanes, those furthest behind go first, so that they meet again.
class WarpRun {
  public:
    WarpRun(const Kernel &kernel, Registers &registers, StateSpaces &spaces) : code(kernel.code), registers(registers), spaces(spaces) {}

    // Returns the place after the barrier, or ENDED.
    size_t from(size_t start) {
        at = start;
        try {
            while (true) {
                const Instruction &instruction = code.at(at);
                if (must_wait(at, lanes) || (!waiting.empty() && waiting.begin()->first <= at)) {
                    waiting[at] |= lanes;
                    resume();
                    if (&instruction != &code.at(at)) {
                        continue;
                    }
                }
                execute(instruction);
                if (instruction.kind == Instruction::BARRIER) {
                    return at;
                }
                if (lanes == 0) {
                    if (waiting.empty()) {
                        return ENDED;
                    }
                    resume();
                }
            }
        } catch (const Fault &e) {
            throw Fault("line " + std::to_string(code[std::min(at, code.size() - 1)].line) + ": " + e.what());
        }
    }

  private:
    const std::vector<Instruction> &code;
    Registers &registers;
    StateSpaces &spaces;
    size_t at = 0;
    Mask lanes = ALL;
    std::map<size_t, Mask> waiting;

    bool must_wait(size_t place, Mask present) const {
        return present != ALL && (code.at(place).kind == Instruction::COLLECTIVE || code[place].kind == Instruction::BARRIER);
    }

    void resume() {
        auto next = std::find_if(waiting.begin(), waiting.end(), [&](auto path) { return !must_wait(path.first, path.second); });
        if (next == waiting.end()) {
            throw Fault("a divergent warp");
        }
        std::tie(at, lanes) = *next;
        waiting.erase(next);
    }

    void execute(const Instruction &instruction) {
        Mask active = lanes;
        if (instruction.guard != Instruction::ALWAYS) {
            Mask holds = mask_of(registers[instruction.predicate]);
            active &= instruction.guard == Instruction::IF_TRUE ? holds : ~holds;
            if (must_wait(at, active)) {
                throw Fault("a divergent warp");
            }
        }
        if (instruction.action) {
            instruction.action(registers, active, spaces);
        } else if (instruction.kind == Instruction::RETURN) {
            lanes &= ~active;
        } else if (instruction.kind == Instruction::BRANCH && active == lanes) {
            at = instruction.target;
            return;
        } else if (instruction.kind == Instruction::BRANCH && active != 0) {
            waiting[instruction.target] |= active;
            lanes &= ~active;
        }
        at++;
    }
};

void run_block(Kernel &kernel, StateSpaces &spaces, std::minstd_rand &random) {
    std::vector<size_t> order(kernel.warps.size());
    std::iota(order.begin(), order.end(), 0);
    spaces.begin_block(random());
    for (size_t start = 0; start != ENDED;) {
        spaces.barrier();
        std::shuffle(order.begin(), order.end(), random);
        size_t reached = 0;
        for (size_t warp : order) {
            size_t own = WarpRun(kernel, kernel.warps[warp], spaces).from(start);
            if (reached != 0 && own != reached) {
                throw Fault("the warps of a block do not reach the same barrier");
            }
            reached = own;
        }
        start = reached;
    }
}

}  // namespace

void run(Kernel &kernel, const Launch &launch) {
    // The benchmark of the host's work launches empty kernels, whose blocks must not evict its caches.
    if (kernel.code.at(0).kind == Instruction::RETURN) {
        return;
    }
    StateSpaces spaces(kernel, launch);
    std::minstd_rand random;
    kernel.warps.resize(launch.threads / WARP, kernel.warps[0]);
    for (u64 block = 0; block < u64{launch.grid_x} * launch.grid_y; block++) {
        u32 first_thread = 0;
        for (Registers &warp : kernel.warps) {
            std::iota(warp[THREAD].begin(), warp[THREAD].end(), first_thread);
            warp[BLOCK_X].fill(block % launch.grid_x);
            warp[BLOCK_Y].fill(block / launch.grid_x);
            warp[GRID_X].fill(launch.grid_x);
            first_thread += WARP;
        }
        run_block(kernel, spaces, random);
    }
}

}  // namespace ptx
