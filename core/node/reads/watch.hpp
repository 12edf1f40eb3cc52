// Who wants to be told what happens to which names, and what each of them is to be told. Pure.
//
// What can't be told, since it lies further back than what is kept, is more than one message carries or
// may have happened in another group, is said to be missing: that watch is to be told the names as they are
// (lock::Reset), by whoever has them.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/api/request.hpp"
#include "core/node/reads/past.hpp"
#include "core/node/step/ticket.hpp"

namespace node {

class Watches {
 public:
  struct Told {
    Ticket ticket;
    std::string name;                      // as it was asked for
    std::optional<lock::Changes> changes;  // nothing: a Reset
    bool is_partial = false;               // The watch has to be requested again for the rest.
    bool is_postponed = false;             // It has to be requested again, and gets no message now.
  };

  // `message_bytes`: of one Changes, about.
  explicit Watches(PastBounds bounds = {}, std::size_t message_bytes = Tuning{}.watch_message_bytes)
      : past_(bounds), message_bytes_(message_bytes) {}

  // A name, or the beginning of names with the slash at its end, or nothing for all. The same of keys, behind
  // lock::kKeyScope.
  static lock::Checked<> check(const lock::Watch& watch);

  // Nothing up to `index` is known. Only while no watch stands.
  void begin(std::uint64_t index);
  void happened(std::uint64_t index, std::vector<lock::Event> events) { past_.add(index, std::move(events)); }
  // By that entry.
  void moved(const lock::KeyRange& names) { past_.add_move(names); }

  // From now on it stands. Answers what it has missed, or nothing: a Reset. `has_all`: no server of the
  // cluster can have told more than has arrived here.
  std::optional<lock::Changes> stand(Ticket ticket, const lock::Watch& watch, bool has_all = false);
  void leave(Ticket ticket, const std::string& name);
  // All of them, who stand no longer.
  std::vector<Ticket> bounce();

  // What has happened since the last time, to whoever stands: one message each, in the order of what they
  // watch.
  // `may_tell` receives the size of a message, and returns false to postpone it.
  std::vector<Told> tell(const std::function<bool(Ticket, std::size_t bytes)>& may_tell = {});

  std::size_t size() const { return size_ + feeds_.size(); }
  const Past& past() const { return past_; }

 private:
  // Up to where it has been told.
  using Standing = std::map<Ticket, std::uint64_t>;
  using ByName = std::map<std::string, Standing, std::less<>>;

  // Those behind `since` that `watched` covers; nothing where that is too much.
  std::optional<lock::Changes> missed(std::string_view watched, std::uint64_t since) const;
  // For one that is watched; nothing: it is too much for a message, or forgotten.
  struct Gathered {
    std::optional<lock::Changes> changes = lock::Changes();
    std::size_t bytes = 0;
  };
  std::map<std::string_view, Gathered> gather(std::uint64_t since) const;

  // A watch for pub/sub has messages of its own.
  struct Feed {
    lock::Watch watch;
    std::uint64_t scanned = 0;
    std::uint64_t sent = 0;  // the position from which the client would resume
  };
  bool has_all_since(std::string_view watched, std::uint64_t since) const;
  std::optional<Told> next_message(Ticket ticket, Feed& feed) const;

  Past past_;
  std::size_t message_bytes_;
  ByName standing_;  // names and beginnings; no name ends in a slash, so they don't meet
  std::map<Ticket, Feed> feeds_;
  std::size_t size_ = 0;
  std::uint64_t told_ = 0;  // everybody has been told of everything up to here
};

}  // namespace node
