#include "core/host/routing/range_move.hpp"

#include <utility>

namespace host {
namespace {

struct Moving {
  Dispatcher& dispatcher;
  lock::MoveNames move;
  Reach reach;
  Dispatcher::Then then;
  std::set<GroupId> known;
  std::vector<GroupId> open;  // the last is being asked
};

void go_on_moving(const std::shared_ptr<Moving>& moving) {
  if (moving->open.empty()) return moving->then(lock::NamesMoved{});
  const auto moved_some = [moving](lock::Reply reply) {
    const auto* moved = base::get_if<lock::NamesMoved>(&reply);
    if (moved == nullptr)
      return moving->then(base::holds_alternative<lock::Refused>(reply) ? std::move(reply)
                                                                        : lock::LeadershipLost{});
    if (moved->all) {
      moving->open.pop_back();
      for (const GroupId group : moved->elsewhere) {
        if (moving->reach == Reach::wherever_they_are && moving->known.insert(group).second)
          moving->open.push_back(group);
      }
    }
    go_on_moving(moving);
  };
  moving->dispatcher.ask(moving->open.back(), lock::Command(moving->move), moving->move.by, moved_some);
}

}  // namespace

void move_names(Dispatcher& dispatcher, lock::MoveNames move, const std::set<GroupId>& from, Reach reach,
                Dispatcher::Then then) {
  go_on_moving(std::make_shared<Moving>(
      Moving{dispatcher, std::move(move), reach, std::move(then), from, {from.rbegin(), from.rend()}}));
}

}  // namespace host
