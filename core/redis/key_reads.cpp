#include "core/redis/key_reads.hpp"

#include <algorithm>
#include <utility>

#include "core/redis/commands/transaction_buffer.hpp"

namespace redis {
namespace {

struct Reading : std::enable_shared_from_this<Reading> {
  std::shared_ptr<CommandCalls> calls;
  bool without_values = false;
  std::function<void(const KeysRead&)> done;
  KeysRead result;
  std::size_t queries = 0;  // in progress
  std::size_t value_bytes = 0;

  void read(std::vector<std::string> keys) {
    lock::GetKeys query{lock::only(keys.front()), 0, without_values};
    // The server refuses a key that is too long when it is the first of a query.
    for (auto key = keys.begin() + 1; key != keys.end() && key->size() <= lock::kKeyBytesMax; ++key)
      query.also.push_back(*key);
    ++queries;
    calls->begin(lock::Query(std::move(query)),
                 [self = shared_from_this(), keys = std::move(keys)](const client::Finished& finished) {
                   if (self->result.failure) return;
                   const auto* page = reply_as<lock::Keys>(finished);
                   page ? self->take(keys, *page) : void(self->result.failure = failure_of(finished.outcome));
                   if (--self->queries == 0 || self->result.failure) self->done(self->result);
                 });
  }

  void take(const std::vector<std::string>& keys, const lock::Keys& page) {
    for (const auto& view : page.keys) {
      result.keys[view.key] = {view, {view.key, view.revision}};
      value_bytes += view.value.size();
    }
    if (value_bytes > kValueMemoryMax) return void(result.failure = values_too_large());
    for (std::size_t i = 0; i < keys.size(); ++i) {
      if (i <= page.also_read) {
        result.keys.try_emplace(keys[i], KeysRead::Key{std::nullopt, {keys[i], {}, page.revision}});
      } else {
        result.is_snapshot = false;
        read({keys[i]});
      }
    }
  }
};

}  // namespace

void read_keys(const std::shared_ptr<CommandCalls>& calls, const std::vector<std::string>& keys,
               bool without_values, std::function<void(const KeysRead&)> done) {
  const auto reading = std::make_shared<Reading>();
  reading->calls = calls;
  reading->without_values = without_values;
  reading->done = std::move(done);
  reading->read(keys);
}

}  // namespace redis
