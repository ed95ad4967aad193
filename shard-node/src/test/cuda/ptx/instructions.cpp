#include "instructions.h"

#include <cstring>

#include "mma.h"
#include "state_spaces.h"

namespace ptx {
namespace {

using Decoder = std::function<Action(Operands &)>;

template <typename Value>
using WordOf = std::conditional_t<sizeof(Value) == sizeof(u64), u64, u32>;

template <typename Word, size_t COUNT>
std::array<Register<Word>, COUNT> take(Operands &operands) {
    std::array<Register<Word>, COUNT> taken;
    for (Register<Word> &one : taken) {
        one = operands.take(Word{});
    }
    return taken;
}

template <typename Body>
void for_each_lane(Mask active, Body body) {
    for (; active != 0; active &= active - 1) {
        body(__builtin_ctz(active));
    }
}

// Computes in all lanes, which the compiler vectorises, and keeps the results of the active ones.
template <typename Result, typename... Inputs, typename Function>
Decoder lanewise(Function function) {
    return [function](Operands &operands) -> Action {
        auto to = operands.take(WordOf<Result>{});
        std::tuple from{operands.take(WordOf<Inputs>{})...};
        return [=](Registers &warp, Mask active, StateSpaces &) {
            Lanes<WordOf<Result>> results;
            std::apply(
                [&](auto... input) {
                    for (unsigned lane = 0; lane < WARP; lane++) {
                        results[lane] = Result(function(Inputs(warp[input][lane])...));
                    }
                },
                from);
            if (active == ALL) {
                warp[to] = results;
            } else {
                for_each_lane(active, [&](unsigned lane) { warp[to][lane] = results[lane]; });
            }
        };
    };
}

template <typename Result, typename Input = Result>
Decoder conversion() {
    return lanewise<Result, Input>([](Input value) { return value; });
}

template <typename Value, template <typename> class Operation>
Decoder binary() {
    return lanewise<decltype(Operation<Value>{}(0, 0)), Value, Value>(Operation<Value>{});
}

template <typename Word, template <typename> class Operation>
Action division(Operands &operands) {
    return [of = take<Word, 3>(operands)](Registers &warp, Mask active, StateSpaces &) {
        for_each_lane(active, [&](unsigned lane) {
            if (warp[of[2]][lane] == 0) {
                throw Fault("a division by zero");
            }
            warp[of[0]][lane] = Operation<Word>{}(warp[of[1]][lane], warp[of[2]][lane]);
        });
    };
}

u32 insert_bits(u32 field, u32 base, u32 position, u32 length) {
    position = std::min(position & 0xff, 32u);
    u64 mask = ((u64{1} << std::min(length & 0xff, 32u)) - 1) << position;
    return (base & ~mask) | (u64{field} << position & mask);
}

u32 permute_bytes(u32 low, u32 high, u32 selectors) {
    u32 result = 0;
    for (unsigned byte = 0; byte < 4; byte++, selectors >>= 4) {
        u32 chosen = (selectors & 4 ? high : low) >> (selectors & 3) * 8 & 0xff;
        result |= (selectors & 8 ? (chosen >> 7) * 0xff : chosen) << byte * 8;
    }
    return result;
}

template <Space SPACE, Access ACCESS, typename Value, size_t COUNT>
class Address {
  public:
    explicit Address(Operands &operands) : offset(operands.take_offset()), base(operands.take(Word{})) {}

    template <typename Body>
    void visit(Registers &warp, Mask active, StateSpaces &spaces, Body body) const {
        const Lanes<Word> &bases = warp[base];
        u32 first_thread = warp[THREAD][0];
        for_each_lane(active, [&](unsigned lane) {
            void *place = spaces.resolve<SPACE, ACCESS, COUNT * sizeof(Value)>(Word(bases[lane] + offset), first_thread + lane);
            body(lane, static_cast<Value *>(place));
        });
    }

  private:
    using Word = std::conditional_t<SPACE == Space::SHARED, u32, u64>;
    Word offset;
    Register<Word> base;
};

template <Space SPACE, typename Value, size_t COUNT = 1, typename Word = WordOf<Value>>
Action load(Operands &operands) {
    auto to = take<Word, COUNT>(operands);
    Address<SPACE, Access::READ, Value, COUNT> from(operands);
    return [=](Registers &warp, Mask active, StateSpaces &spaces) {
        from.visit(warp, active, spaces, [&](unsigned lane, const Value *values) {
            for (size_t i = 0; i < COUNT; i++) {
                warp[to[i]][lane] = values[i];
            }
        });
    };
}

// A wide register may take a narrow value.
template <Space SPACE>
Action load_word(Operands &operands) {
    return operands.next_is_wide() ? load<SPACE, u32, 1, u64>(operands) : load<SPACE, u32>(operands);
}

template <Space SPACE, size_t COUNT>
Action store(Operands &operands) {
    Address<SPACE, Access::WRITE, u32, COUNT> to(operands);
    auto from = take<u32, COUNT>(operands);
    return [=](Registers &warp, Mask active, StateSpaces &spaces) {
        to.visit(warp, active, spaces, [&](unsigned lane, u32 *values) {
            for (size_t i = 0; i < COUNT; i++) {
                values[i] = warp[from[i]][lane];
            }
        });
    };
}

template <Space SPACE, typename Word>
Action atomic_xor(Operands &operands) {
    auto before = operands.take(Word{});
    Address<SPACE, Access::ATOMIC, Word, 1> to(operands);
    auto from = operands.take(Word{});
    return [=](Registers &warp, Mask active, StateSpaces &spaces) {
        to.visit(warp, active, spaces, [&](unsigned lane, Word *value) {
            Word old = *value;
            *value = old ^ warp[from][lane];
            warp[before][lane] = old;
        });
    };
}

void require_whole_warp(bool is_whole) {
    if (!is_whole) {
        throw Fault("an operation on a part of a warp, which the interpreter lacks");
    }
}

Action butterfly(Operands &operands) {
    return [of = take<u32, 6>(operands)](Registers &warp, Mask, StateSpaces &) {
        auto [to, is_valid, from, distance, last_lane, members] = of;
        require_whole_warp(warp[last_lane][0] == WARP - 1 && warp[members][0] == ALL);
        Lanes<u32> values = warp[from];
        for (unsigned lane = 0; lane < WARP; lane++) {
            warp[to][lane] = values[(lane ^ warp[distance][lane]) % WARP];
        }
        warp[is_valid].fill(1);
    };
}

Action ballot(Operands &operands) {
    return [of = take<u32, 3>(operands)](Registers &warp, Mask, StateSpaces &) {
        auto [to, votes, members] = of;
        require_whole_warp(warp[members][0] == ALL);
        warp[to].fill(mask_of(warp[votes]));
    };
}

template <typename Elements>
Action matrix_product(Operands &operands) {
    auto d = take<u32, 4>(operands);
    auto a = take<u32, 4>(operands);
    auto b = take<u32, 2>(operands);
    auto c = take<u32, 4>(operands);
    return [=](Registers &warp, Mask, StateSpaces &) { mma::multiply<Elements>(warp, d, a, b, c); };
}

// Sums and products wrap around, so unsigned types stand for signed ones there.
const std::pair<const char *, Decoder> DECODERS[] = {
    {"mov.u32", conversion<u32>()},
    {"mov.u64", conversion<u64>()},
    {"mov.b64", conversion<u64>()},
    {"cvta.to.global.u64", conversion<u64>()},
    {"cvt.u16.u32", conversion<u16, u32>()},
    {"cvt.u32.u64", conversion<u32, u64>()},
    {"cvt.u64.u32", conversion<u64, u32>()},
    {"cvt.s64.s32", conversion<int64_t, int32_t>()},
    {"selp.b32", lanewise<u32, u32, u32, u32>([](u32 yes, u32 no, u32 predicate) { return predicate ? yes : no; })},

    {"add.s16", binary<u16, std::plus>()},
    {"add.s32", binary<u32, std::plus>()},
    {"add.s64", binary<u64, std::plus>()},
    {"sub.s32", binary<u32, std::minus>()},
    {"sub.s64", binary<u64, std::minus>()},
    {"neg.s32", lanewise<u32, u32>(std::negate<u32>{})},
    {"mul.lo.s32", binary<u32, std::multiplies>()},
    {"mul.lo.s64", binary<u64, std::multiplies>()},
    {"mul.wide.u16", lanewise<u32, u16, u16>(std::multiplies<u32>{})},
    {"mul.wide.u32", lanewise<u64, u32, u32>(std::multiplies<u64>{})},
    {"mul.wide.s32", lanewise<int64_t, int32_t, int32_t>(std::multiplies<int64_t>{})},
    {"mad.lo.s32", lanewise<u32, u32, u32, u32>([](u32 a, u32 b, u32 c) { return a * b + c; })},
    {"div.u32", division<u32, std::divides>},
    {"div.u64", division<u64, std::divides>},
    {"rem.u32", division<u32, std::modulus>},
    {"min.u32", lanewise<u32, u32, u32>([](u32 a, u32 b) { return std::min(a, b); })},
    {"max.u32", lanewise<u32, u32, u32>([](u32 a, u32 b) { return std::max(a, b); })},

    {"and.pred", binary<u32, std::bit_and>()},
    {"and.b16", binary<u16, std::bit_and>()},
    {"and.b32", binary<u32, std::bit_and>()},
    {"and.b64", binary<u64, std::bit_and>()},
    {"or.pred", binary<u32, std::bit_or>()},
    {"or.b32", binary<u32, std::bit_or>()},
    {"or.b64", binary<u64, std::bit_or>()},
    {"xor.b32", binary<u32, std::bit_xor>()},
    {"not.pred", lanewise<u32, u32>(std::logical_not<u32>{})},
    {"not.b32", lanewise<u32, u32>(std::bit_not<u32>{})},
    {"shl.b32", lanewise<u32, u32, u32>([](u32 a, u32 bits) { return bits < 32 ? a << bits : 0; })},
    {"shl.b64", lanewise<u64, u64, u32>([](u64 a, u64 bits) { return bits < 64 ? a << bits : 0; })},
    {"shr.u32", lanewise<u32, u32, u32>([](u32 a, u32 bits) { return bits < 32 ? a >> bits : 0; })},
    {"shr.u64", lanewise<u64, u64, u32>([](u64 a, u64 bits) { return bits < 64 ? a >> bits : 0; })},
    {"shf.l.wrap.b32", lanewise<u32, u32, u32, u32>([](u64 low, u64 high, u64 bits) { return (high << 32 | low) << bits % 32 >> 32; })},
    {"bfi.b32", lanewise<u32, u32, u32, u32, u32>([](auto... words) { return insert_bits(words...); })},
    {"prmt.b32", lanewise<u32, u32, u32, u32>([](auto... words) { return permute_bytes(words...); })},

    {"setp.eq.b32", binary<u32, std::equal_to>()},
    {"setp.eq.s32", binary<u32, std::equal_to>()},
    {"setp.eq.s64", binary<u64, std::equal_to>()},
    {"setp.ne.s32", binary<u32, std::not_equal_to>()},
    {"setp.lt.s16", binary<int16_t, std::less>()},
    {"setp.lt.s32", binary<int32_t, std::less>()},
    {"setp.lt.u32", binary<u32, std::less>()},
    {"setp.lt.u64", binary<u64, std::less>()},
    {"setp.le.u32", binary<u32, std::less_equal>()},
    {"setp.gt.s32", binary<int32_t, std::greater>()},
    {"setp.gt.u32", binary<u32, std::greater>()},
    {"setp.ge.u32", binary<u32, std::greater_equal>()},
    {"setp.ge.u64", binary<u64, std::greater_equal>()},

    {"ld.param.u32", load_word<Space::PARAMETERS>},
    {"ld.param.u64", load<Space::PARAMETERS, u64>},
    {"ld.param.v2.u32", load<Space::PARAMETERS, u32, 2>},
    {"ld.const.u32", load<Space::CONSTANT, u32>},
    {"ld.global.u32", load_word<Space::GLOBAL>},
    {"ld.global.nc.u32", load_word<Space::GLOBAL>},
    {"ld.global.u64", load<Space::GLOBAL, u64>},
    {"ld.global.v4.u32", load<Space::GLOBAL, u32, 4>},
    {"ld.global.cs.v4.u32", load<Space::GLOBAL, u32, 4>},
    {"ld.shared.u8", load<Space::SHARED, uint8_t>},
    {"ld.shared.u32", load_word<Space::SHARED>},
    {"ld.shared.v2.u32", load<Space::SHARED, u32, 2>},
    {"ld.shared.v4.u32", load<Space::SHARED, u32, 4>},
    {"st.global.u32", store<Space::GLOBAL, 1>},
    {"st.global.v4.u32", store<Space::GLOBAL, 4>},
    {"st.shared.u32", store<Space::SHARED, 1>},
    {"st.shared.v4.u32", store<Space::SHARED, 4>},
    {"atom.global.xor.b32", atomic_xor<Space::GLOBAL, u32>},
    {"atom.global.xor.b64", atomic_xor<Space::GLOBAL, u64>},
    {"atom.shared.xor.b32", atomic_xor<Space::SHARED, u32>},

    {"shfl.sync.bfly.b32", butterfly},
    {"vote.sync.ballot.b32", ballot},
    {"mma.sync.aligned.m16n8k256.row.col.s32.b1.b1.s32.and.popc", matrix_product<mma::Bits>},
    {"mma.sync.aligned.m16n8k32.row.col.s32.u8.u8.s32", matrix_product<mma::Bytes>},
};

}  // namespace

Action decode(const std::string &opcode, Operands &operands) {
    for (const auto &[name, decoder] : DECODERS) {
        if (opcode == name) {
            return decoder(operands);
        }
    }
    throw Fault("the interpreter lacks " + opcode + "; add it to instructions.cpp");
}

}  // namespace ptx
