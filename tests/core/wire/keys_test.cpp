// Compares the keys of a state machine with those of its snapshot and with a plain map.
#include <map>
#include <rapidcheck/gtest.h>
#include <set>

#include "core/state/snapshot/image.hpp"
#include "tests/core/state/world.hpp"

namespace lock {
namespace {

PutKey put(const std::string& key, const std::string& value) {
  return {key, base::Bytes(value), {}, {}, false};
}

// After any scenario, a state machine restored from a snapshot agrees with a plain map.
struct Written {
  std::string value;
  std::uint64_t revision;
  std::uint64_t until;  // 0: no expiry
};

RC_GTEST_PROP(Keys, AgreeWithAPlainMap, ()) {
  World world;
  std::vector<SessionId> sessions{world.open(Millis(600'000))};
  std::map<std::string, Written> model;
  std::map<std::string, SessionId> bound;
  std::uint64_t revision = 0;
  const auto key = [] { return std::string(1, static_cast<char>(*rc::gen::inRange<int>('a', 'f'))); };
  for (auto steps = *rc::gen::inRange(1, 40); steps > 0; --steps) {
    const auto passes = static_cast<std::uint64_t>(*rc::gen::inRange(0, 200));
    world.pass(Millis(static_cast<std::int64_t>(passes)));
    std::erase_if(model,
                  [&](const auto& one) { return one.second.until && one.second.until <= world.now.ms; });
    if (*rc::gen::inRange(0, 10) == 0) {
      if (sessions.size() > 1 && *rc::gen::arbitrary<bool>()) {
        const auto gone = sessions.back();
        sessions.pop_back();
        world.apply(CloseSession{gone});
        std::erase_if(model, [&](const auto& one) { return bound[one.first] == gone; });
      } else {
        sessions.push_back(world.open(Millis(600'000)));
      }
      continue;
    }
    Transaction transaction;
    const auto read = key();
    const auto known = model.find(read);
    const bool is_right = *rc::gen::inRange(0, 4) != 0;
    const std::uint64_t seen = (known == model.end() ? 0 : known->second.revision) + (is_right ? 0 : 1);
    transaction.keys.push_back({read, Revision(seen)});
    std::set<std::string> written;
    for (auto writes = *rc::gen::inRange(0, 4); writes > 0; --writes) {
      const auto name = key();
      if (!written.insert(name).second) continue;
      const auto what = *rc::gen::inRange(0, 4);
      if (what == 0) {
        transaction.writes.emplace_back(EraseKey{name});
        continue;
      }
      PutKey one = put(name, std::to_string(steps));
      if (what == 1) one.ttl = Millis(*rc::gen::inRange(1, 400));
      if (what == 2) one.session = sessions.back();
      transaction.writes.emplace_back(one);
    }
    const auto reply = world.ask(sessions.front(), transaction);
    world.machine.check();
    RC_ASSERT(base::holds_alternative<Committed>(reply) == is_right);
    if (!is_right) continue;
    for (const KeyWrite& write : transaction.writes) {
      const auto* one = base::get_if<PutKey>(&write);
      bound.erase(key_of(write));
      if (one == nullptr) {
        model.erase(key_of(write));
        continue;
      }
      const auto until = one->ttl ? world.now.ms + static_cast<std::uint64_t>(one->ttl->count()) : 0;
      model[one->key] = {std::string(one->value.view()), ++revision, until};
      if (one->session) bound[one->key] = one->session;
    }
  }
  ImageReader reader{Limits()};
  const Image image(world.machine);
  for (auto piece = image.piece("", 40);; piece = image.piece(piece.next, 40)) {
    RC_ASSERT(reader.feed(piece.bytes).ok());
    if (piece.next.empty()) break;
  }
  const auto again = reader.finish();
  RC_ASSERT(again.ok());
  again.value().check();
  RC_ASSERT(again.value().digest() == world.machine.digest());
  const auto found = again.value().keys({beginning_with("")}, world.now).keys;
  RC_ASSERT(found.size() == model.size());
  for (const auto& view : found) {
    RC_ASSERT(model.contains(view.key));
    RC_ASSERT(view.value.view() == model.at(view.key).value);
    RC_ASSERT(view.revision.value == model.at(view.key).revision);
  }
}

}  // namespace
}  // namespace lock
