// Reads the PTX that nvcc writes. Checking its syntax is left to ptxas.
#include <string_view>

#include "instructions.h"
#include "state_spaces.h"

namespace ptx {
namespace {

constexpr u64 JUNK = 0xa5a5a5a5a5a5a5a5;

// Words, semicolons and braces. All other punctuation only separates.
class Tokens {
  public:
    int line = 1;

    explicit Tokens(std::string_view text) : rest(text) {}

    // Returns "" at the end.
    std::string_view next() {
        while (!rest.empty() && (is_separator(rest[0]) || rest[0] == '/')) {
            line += rest[0] == '\n';
            rest.remove_prefix(rest[0] == '/' ? std::min(rest.find('\n'), rest.size()) : 1);
        }
        size_t length = std::find_if(rest.begin(), rest.end(), [](char c) { return is_separator(c) || c == ';' || c == '{' || c == '}'; }) -
                        rest.begin();
        std::string_view token = rest.substr(0, std::max<size_t>(length, 1));
        rest.remove_prefix(token.size());
        return token;
    }

    std::deque<std::string> words_until(std::string_view end) {
        std::deque<std::string> words;
        for (std::string_view token = next(); token != end; token = next()) {
            if (token.empty()) {
                throw Fault("the module is cut off");
            }
            if (token != "{" && token != "}") {
                words.emplace_back(token);
            }
        }
        return words;
    }

  private:
    std::string_view rest;

    static bool is_separator(char c) {
        return c <= ' ' || c == ',' || c == '[' || c == ']' || c == '(' || c == ')' || c == '|' || c == '=';
    }
};

class Parser {
  public:
    Tokens tokens;

    Parser(const std::string &module, Kernel &kernel) : tokens(module), kernel(kernel), operands(kernel.warps[0]) {}

    bool read_kernel(const std::string &name) {
        for (std::string_view token = tokens.next(); !token.empty(); token = tokens.next()) {
            if (token == ".global" || token == ".const") {
                (token == ".global" ? kernel.globals : kernel.constants).push_back(read_variable());
            } else if (token == ".shared") {
                operands.symbols[tokens.words_until(";").at(NAME)] = SHARED_BASE;
            } else if (token == ".entry" && tokens.next() == name && tokens.next() == ".param") {
                std::deque<std::string> parameter = tokens.words_until("{");
                operands.symbols[parameter.at(NAME)] = 0;
                kernel.parameter_bytes = std::stoul(parameter.at(SIZE));
                read_body();
                return true;
            }
        }
        return false;
    }

  private:
    // Places in ".align 4 .b8 NAME[SIZE] = {CONTENT}".
    static constexpr size_t NAME = 3, SIZE = 4, CONTENT = 5;

    Kernel &kernel;
    Operands operands;
    std::map<size_t, std::string> branches;

    Range read_variable() {
        std::deque<std::string> words = tokens.words_until(";");
        std::vector<uint8_t> &bytes = kernel.variables.emplace_back(std::stoul(words.at(SIZE)));
        for (size_t i = CONTENT; i < words.size(); i++) {
            bytes.at(i - CONTENT) = std::stoi(words[i]);
        }
        Range range{reinterpret_cast<u64>(bytes.data()), bytes.size()};
        operands.symbols[words[NAME]] = range.begin;
        return range;
    }

    void read_body() {
        std::map<std::string, size_t> labels;
        for (std::string first(tokens.next()); first != "}"; first = tokens.next()) {
            if (first[0] == '$') {
                labels[first] = kernel.code.size();
            } else if (first[0] == '.') {
                tokens.words_until(";");
            } else {
                kernel.code.push_back(read_instruction(first));
            }
        }
        for (const auto &[from, label] : branches) {
            kernel.code[from].target = labels.at(label + ":");
        }
    }

    Instruction read_instruction(std::string opcode) {
        Instruction instruction;
        instruction.line = tokens.line;
        if (opcode[0] == '@') {
            instruction.guard = opcode[1] == '!' ? Instruction::IF_FALSE : Instruction::IF_TRUE;
            operands.left = {opcode.substr(opcode.find('%'))};
            instruction.predicate = operands.take(u32{});
            opcode = tokens.next();
        }
        operands.left = tokens.words_until(";");
        if (opcode == "bra" || opcode == "bra.uni") {
            instruction.kind = Instruction::BRANCH;
            branches[kernel.code.size()] = operands.left.at(0);
        } else if (opcode == "ret") {
            instruction.kind = Instruction::RETURN;
        } else if (opcode == "bar.sync" && operands.left == std::deque<std::string>{"0"}) {
            instruction.kind = Instruction::BARRIER;
        } else {
            instruction.kind = opcode.find(".sync") == std::string::npos ? Instruction::PLAIN : Instruction::COLLECTIVE;
            instruction.action = decode(opcode, operands);
            if (!operands.left.empty()) {
                throw Fault("too many operands");
            }
        }
        return instruction;
    }
};

}  // namespace

Operands::Operands(Registers &registers) : registers(registers) {
    // In the order of THREAD and the constants beside it.
    for (const char *special : {"%tid.x", "%ctaid.x", "%ctaid.y", "%nctaid.x"}) {
        narrow[special] = registers.add(u32{});
    }
}

template <typename Word>
Register<Word> Operands::take_from(std::map<std::string, Register<Word>> &known) {
    std::string name = left.at(0);
    if (known.count(name) == 0) {
        bool is_register = name[0] == '%';
        if (is_register && (!isdigit(name.back()) || next_is_wide() != std::is_same_v<Word, u64>)) {
            throw Fault("the interpreter cannot use " + name + " there");
        }
        known[name] = registers.add(Word(is_register ? JUNK : symbols.count(name) ? symbols[name] : std::stoull(name, nullptr, 0)));
    }
    left.pop_front();
    return known[name];
}

Register<u32> Operands::take(u32) { return take_from(narrow); }

Register<u64> Operands::take(u64) { return take_from(wide); }

int64_t Operands::take_offset() {
    std::string address = left.at(0);
    size_t plus = address.find('+');
    left[0] = address.substr(0, plus);
    return plus == std::string::npos ? 0 : std::stoll(address.substr(plus + 1));
}

bool Operands::next_is_wide() const { return left.at(0).rfind("%rd", 0) == 0; }

std::shared_ptr<Kernel> parse(const std::string &module, const std::string &name) {
    auto kernel = std::make_shared<Kernel>();
    Parser parser(module, *kernel);
    try {
        return parser.read_kernel(name) ? kernel : nullptr;
    } catch (const std::exception &e) {
        throw Fault("line " + std::to_string(parser.tokens.line) + ": " + e.what());
    }
}

}  // namespace ptx
