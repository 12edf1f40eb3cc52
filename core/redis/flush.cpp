#include "core/redis/flush.hpp"

#include "core/redis/commands/databases.hpp"

namespace redis {
namespace {

// Earlier transactions may have committed, so the reply to a timeout must not claim that nothing was done.
Reply unfinished(const client::Outcome& outcome) {
  const auto* timed_out = base::get_if<client::TimedOut>(&outcome);
  if (!timed_out || timed_out->why) return failure_of(outcome);
  return {
      Failure{"UNKNOWN timed out waiting for a majority of the servers; some keys may have been deleted"}};
}

// The range shrinks with each page, so that concurrent writes cannot keep the command from ending.
void erase_page(const std::shared_ptr<CommandCalls>& calls, const lock::Keys& page,
                std::vector<lock::KeyRange> ranges, const std::function<void(const Reply&)>& done) {
  lock::Transaction transaction;
  for (const auto& view : page.keys) transaction.writes.emplace_back(lock::EraseKey{view.key});
  auto on_finished = [calls, ranges = std::move(ranges), done, more = page.more,
                      next = page.keys.back().key + '\0'](const client::Finished& finished) mutable {
    if (reply_as<lock::Committed>(finished)) {
      more ? void(ranges.front().first = next) : void(ranges.erase(ranges.begin()));
      calls->extend();
    } else if (!reply_as<lock::SessionExpired>(finished)) {
      return done(unfinished(finished.outcome));
    }
    // After an expired session nothing was erased, and the next transaction opens a new session.
    erase_ranges(calls, std::move(ranges), done);
  };
  calls->begin(lock::Operation(std::move(transaction)), std::move(on_finished));
}

}  // namespace

std::vector<lock::KeyRange> ranges_of_database(const std::string& database_prefix) {
  if (!database_prefix.empty()) return {lock::beginning_with(database_prefix)};
  const auto others = lock::beginning_with(std::string(kDatabasePrefix));
  return {lock::KeyRange{{}, others.first}, lock::KeyRange{others.end, {}}};
}

void erase_ranges(const std::shared_ptr<CommandCalls>& calls, std::vector<lock::KeyRange> ranges,
                  const std::function<void(const Reply&)>& done) {
  if (ranges.empty()) return done(ok());
  const lock::GetKeys query{ranges.front(), lock::kTransactionPartsMax, true};
  calls->begin(lock::Query(query),
               [calls, ranges = std::move(ranges), done](const client::Finished& finished) {
                 const auto* page = reply_as<lock::Keys>(finished);
                 if (!page) return done(unfinished(finished.outcome));
                 if (!page->keys.empty()) return erase_page(calls, *page, ranges, done);
                 erase_ranges(calls, {ranges.begin() + 1, ranges.end()}, done);
               });
}

}  // namespace redis
