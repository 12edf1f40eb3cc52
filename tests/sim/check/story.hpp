// A history of one name, told operation by operation.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

#include "core/base/variant.hpp"
#include "sim/check/linearizability.hpp"

namespace check {

// One operation after the other, each from t to t + 5, in steps of 10, unless told otherwise.
class Story {
 public:
  // Who asks from here on: a client, or a session that runs under these; nobody in particular: another each
  // time.
  Story& by(std::uint64_t client) {
    who_ = client;
    asker_.reset();
    return *this;
  }
  Story& by(Asker asker) {
    if (asker.level == 0) asker.level = 2;
    who_ = asker.session;
    asker_ = std::move(asker);
    return *this;
  }
  Story& then(Op op, Ret ret) { return at(next_, next_ + 5, std::move(op), std::move(ret)); }
  Story& at(std::int64_t start, std::int64_t end, Op op, Ret ret) {
    next_ = std::max(next_, end + 5);
    history_.push_back({next_client(), "k", std::move(op), start, end, std::move(ret), {}, {}, asker_});
    return *this;
  }
  Story& unknown(Op op) {
    history_.push_back(
        {next_client(), "k", std::move(op), next_, std::nullopt, std::nullopt, {}, {}, asker_});
    next_ += 10;
    return *this;
  }
  Story& later(std::int64_t ns) {
    next_ += ns;
    return *this;
  }
  bool is_linearizable() const { return base::holds_alternative<Linearizable>(check(history_, Model::lock)); }
  const History& history() const { return history_; }

 private:
  std::uint64_t next_client() { return who_ ? *who_ : ++client_; }

  History history_;
  std::uint64_t client_ = 0;
  std::optional<std::uint64_t> who_;
  std::optional<Asker> asker_;
  std::int64_t next_ = 0;
};

}  // namespace check
