#include "sim/campaign/causes.hpp"

#include <algorithm>
#include <cctype>
#include <string_view>

namespace sim {

namespace {

constexpr std::size_t kSeedsKept = 12;

// Turns `lock/0: client 2's acquire shared returned "token 10 entry 2" at 5, which …` into
// "acquire token 10 entry 2". Neither the name nor the arguments distinguish causes.
std::string request_and_reply(const std::string& what) {
  constexpr std::string_view kReturned = "returned \"";
  const auto request_at = what.find("'s ");
  const auto reply_at = what.find(kReturned);
  if (request_at == std::string::npos || reply_at == std::string::npos || reply_at < request_at)
    return what.substr(what.find(": ") == std::string::npos ? 0 : what.find(": ") + 2);
  const auto reply = what.substr(reply_at + kReturned.size());
  return what.substr(request_at + 3, what.find(' ', request_at + 3) - request_at - 3) + " " +
         reply.substr(0, reply.find_first_of("=\""));
}

}  // namespace

std::string without_numbers(const std::string& text) {
  std::string shape;
  for (const char c : text) {
    const bool digit = std::isdigit(static_cast<unsigned char>(c)) != 0;
    if (!digit) shape += c;
    if (digit && (shape.empty() || shape.back() != '#')) shape += '#';
  }
  return shape;
}

std::string cause_key(const Violation& violation) {
  auto what = violation.what;
  if (violation.check == "raft_invariants" || violation.check == "expect")
    return violation.check + ": " + what.substr(0, what.find(':'));
  if (violation.check == "linearizable") what = request_and_reply(what);
  return violation.check + ": " + without_numbers(what);
}

void Cause::add(std::uint64_t seed, const Violation& of_seed) {
  ++failures;
  if (seeds.empty() || seed < seeds.front()) violation = of_seed;
  seeds.insert(std::ranges::lower_bound(seeds, seed), seed);
  if (seeds.size() > kSeedsKept) seeds.pop_back();
}

}  // namespace sim
