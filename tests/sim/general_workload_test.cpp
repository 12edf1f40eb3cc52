#include <gtest/gtest.h>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "sim/workloads/general/generator.hpp"
#include "sim/workloads/general/reply_checks.hpp"
#include "tests/sim/scenario_text.hpp"

namespace sim::general {
namespace {

using Paths = std::set<std::string>;

// The general workload does not draw these, or anything inside them.
const Paths kNotDrawn = {
    // The client protocol fills these in, from the ancestry that the workload draws and from its own state.
    "command.open_session.ttl", "command.open_session.who", "command.open_session.parent",
    "command.open_session.ancestors", "command.open_session.shown", "command.open_session.near",
    "command.open_session.is_for_release", "command.keep_alive.session", "command.keep_alive.acknowledged",
    "command.close_session.session", "command.sequenced.session", "command.sequenced.sequence",
    "command.sequenced.acknowledged", "command.open_session.nonce", "command.open_session.after",
    "command.open_session.is_temporary", "command.sequenced.nonce", "command.sequenced.passed",
    // Requests for keys have a generator of their own.
    "command.sequenced.operation.transaction", "query.get_keys",
    // Servers ignore this.
    "query.get_audit.positions",
    // The program `http` sends this through the HTTP port.
    "command.keep_alive.announced",
    // Only servers set or send these.
    "admin.ask_redis_port", "command.open_session.by", "command.keep_alive.by", "command.close_session.by",
    "command.sequenced.by", "command.sequenced.refuse_if_apart", "command.recover", "command.configure",
    "command.change_policy", "command.full_disks", "command.add_group", "command.move_names",
    "command.register_session", "command.receive_messages", "command.acknowledge_messages",
    "command.change_map", "command.withdraw_waiter", "command.continue_move", "command.raise_audit_floor",
    "command.count_quotas", "command.set_wall_clock", "command.set_usage_elsewhere",
    "command.end_grace_period", "query.watch.accepts_part", "query.watch.for_pub_sub",
    "command.sequenced.operation.pause_job.pause.who", "command.sequenced.operation.pause_job.pause.by",
    "command.sequenced.operation.once.claim.tenure",
    // These change the cluster, so the operator or the program `administrator` sends them.
    "admin.add_member", "admin.change_members", "admin.transfer_leadership", "admin.configure",
    "admin.raise_level", "admin.change_policy", "admin.add_group", "admin.move_names", "admin.change_map",
    "admin.end_grace_period"};

// Returns the members that a FIELDS list names, without its groups and their levels.
std::vector<std::string> members_in(std::string_view list) {
  std::vector<std::string> names(1);
  for (const char c : list) {
    const bool continues = (c >= 'a' && c <= 'z') || (!names.back().empty() && (c == '_' || std::isdigit(c)));
    if (continues) names.back() += c;
    if (c == '.') names.back().clear();
    if (!continues && !names.back().empty()) names.emplace_back();
  }
  return names;
}

// Collects the paths of the fields and alternatives of a value, such as "query.watch.since". With `all` it
// visits every one that the type has, and otherwise those whose value is not the default.
struct Walk {
  Paths& paths;
  bool all;

  template <class T>
  struct Members {
    const Walk& walk;
    const std::string& path;
    const T& value;
    std::vector<std::string> names = members_in(T::kFieldNames);
    std::size_t next = 0;

    void operator()(const auto&... members) { (one(members), ...); }
    void since(base::Level, const auto&... members) { (one(members), ...); }
    void ignorable_since(base::Level, const auto&... members) { (one(members), ...); }
    template <class Member>
    void one(const Member& member) {
      if constexpr (requires { member(); }) {
        member();
      } else if constexpr (std::is_same_v<Member, base::Reserved>) {
        ++next;
      } else {
        static const T kDefault{};
        const auto offset = reinterpret_cast<const char*>(&member) - reinterpret_cast<const char*>(&value);
        const auto& usual =
            *reinterpret_cast<const Member*>(reinterpret_cast<const char*>(&kDefault) + offset);
        const auto inner = path + "." + names.at(next++);
        if (walk.all || member != usual) walk.paths.insert(inner);
        if (!kNotDrawn.contains(inner)) walk(inner, member);
      }
    }
  };

  template <class T>
  void operator()(const std::string& path, const T& value) const {
    if constexpr (requires { T::kFieldNames; }) {
      Members<T> members{*this, path, value};
      value.fields(members);
    }
  }
  template <class T>
  void operator()(const std::string& path, const std::optional<T>& value) const {
    // NOLINTNEXTLINE(bugprone-invalid-enum-default-initialization): only the type of an absent value matters
    if (all || value) (*this)(path, value.value_or(T{}));
  }
  template <class T>
  void operator()(const std::string& path, const std::vector<T>& values) const {
    if (all) (*this)(path, T{});
    for (const auto& value : values) (*this)(path, value);
  }
  template <class... Ts>
  void operator()(const std::string& path, const base::Variant<Ts...>& value) const {
    const auto alternative = [&]<class T>(const T& one) {
      const auto inner = (path.empty() ? "" : path + ".") + base::kTagOf<T>.name;
      paths.insert(inner);
      if (!kNotDrawn.contains(inner)) (*this)(inner, one);
    };
    if (all) return (alternative(Ts{}), ...);
    base::visit(alternative, value);
  }
};

ProgramTuning general_tuning() {
  const auto text = R"({"raftsim": 1, "name": "x", "workload": [{"program": "general"}], "checks": []})";
  return parse_scenario(text, "s.json").value().workload.front().tuning;
}

lock::Request on_the_wire(const client::Question& question) {
  if (const auto* query = base::get_if<lock::Query>(&question)) return *query;
  if (const auto* admin = base::get_if<lock::Admin>(&question)) return *admin;
  if (const auto* operation = base::get_if<lock::Operation>(&question))
    return lock::Command(lock::Sequenced{{}, {}, {}, *operation});
  return lock::Command(lock::KeepAlive{});
}

TEST(GeneralWorkload, DrawsEveryRequestTypeAndEveryField) {
  Paths existing;
  Walk{existing, true}("", lock::Request());
  // The program opens and closes sessions itself.
  Paths drawn = {"command.open_session", "command.close_session"};
  auto tuning = general_tuning();
  Memory memory;
  memory.session = lock::SessionId(5);
  memory.grants = {{{lock_name(0)}, lock::Token(7), memory.session, lock::Sequence(1)}};
  RandomStreams streams(1);
  auto& random = streams.stream("client");
  for (int i = 0; i < 10'000; ++i) {
    tuning.variant = random.next();
    const auto& kind = pick(tuning.mix, random);
    if (kind == "malformed" || kind == "keys") continue;
    const auto request = Generator(tuning, memory, random, Time(0), "text").draw(kind).request;
    Walk{drawn, false}("", on_the_wire(request));
  }
  for (const auto& path : existing)
    EXPECT_NE(drawn.contains(path), kNotDrawn.contains(path)) << path << " must be either drawn or listed";
  for (const auto& path : kNotDrawn) EXPECT_TRUE(existing.contains(path)) << path << " does not exist";
}

TEST(GeneralWorkload, OmitsEachOperationButTheFirstInSomeRuns) {
  const auto mix = general_tuning().mix;
  std::map<std::string, int> runs;
  for (std::uint64_t seed = 0; seed < 100; ++seed) {
    for (const auto& part : Variant(seed).vary(mix)) runs[part.what] += part.weight > 0 ? 1 : 0;
  }
  EXPECT_EQ(runs.extract("acquire").mapped(), 100);
  for (const auto& [kind, count] : runs) EXPECT_NEAR(count, 67, 20) << kind;
}

bool accepts(client::Question request, const lock::Reply& reply) {
  return !check_reply({std::move(request)}, reply);
}

lock::Listing listing_of(const std::vector<std::string>& names) {
  lock::Listing listing;
  for (const auto& name : names) listing.names.emplace_back().name = name;
  return listing;
}

lock::AuditTrail trail_of(const std::vector<std::uint64_t>& numbers) {
  lock::AuditTrail trail;
  for (const auto number : numbers) trail.entries.emplace_back().number = number;
  return trail;
}

TEST(ReplyChecks, RequireThatAMalformedRequestIsRefused) {
  const Drawn drawn{lock::Operation(lock::ClearStatus{}), true};
  EXPECT_FALSE(check_reply(drawn, lock::refusal(lock::Code::name_empty)));
  EXPECT_TRUE(check_reply(drawn, lock::StatusCleared{}));
}

TEST(ReplyChecks, RequireThatAListingIsOrderedAndWithinItsRange) {
  const lock::Query list = lock::List{"a/", "a/1"};
  EXPECT_TRUE(accepts(list, listing_of({"a/2", "a/3"})));
  EXPECT_FALSE(accepts(list, listing_of({"a/1", "a/2"})));
  EXPECT_FALSE(accepts(list, listing_of({"a/3", "a/2"})));
  EXPECT_FALSE(accepts(list, listing_of({"a/2", "b"})));
}

TEST(ReplyChecks, RequireThatAnAuditTrailIsOrderedAndWithinItsRange) {
  const lock::Query oldest_first = lock::GetAudit{"", 9, 3};
  EXPECT_TRUE(accepts(oldest_first, trail_of({4, 8})));
  EXPECT_FALSE(accepts(oldest_first, trail_of({3, 8})));
  EXPECT_FALSE(accepts(oldest_first, trail_of({4, 9})));
  EXPECT_FALSE(accepts(oldest_first, trail_of({8, 4})));
  EXPECT_FALSE(accepts(lock::Query(lock::GetAudit{}), trail_of({4, 8})));
}

TEST(ReplyChecks, RejectALongerLeaseThanWasRequested) {
  lock::Acquire acquire;
  acquire.locks = {{"a"}};
  acquire.detached = lock::Millis(500);
  EXPECT_TRUE(accepts(lock::Operation(acquire), lock::Granted{lock::Token(1), {{100}, {600}}}));
  EXPECT_FALSE(accepts(lock::Operation(acquire), lock::Granted{lock::Token(1), {{100}, {601}}}));
}

}  // namespace
}  // namespace sim::general
