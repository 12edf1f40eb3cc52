#include "core/redis/flush.hpp"

#include "core/redis/commands/databases.hpp"
#include "core/redis/execution.hpp"

namespace redis {
namespace {

// Earlier transactions may have committed, so the reply to a timeout must not claim that nothing was done.
Reply unfinished(const client::Outcome& outcome) {
  const auto* timed_out = base::get_if<client::TimedOut>(&outcome);
  if (!timed_out || timed_out->why) return failure_of(outcome);
  return {
      Failure{"UNKNOWN timed out waiting for a majority of the servers; some keys may have been deleted"}};
}

void erase_page(client::Driver& driver, const lock::Keys& page, const std::vector<lock::KeyRange>& ranges,
                const std::function<void(const Reply&)>& done) {
  lock::Transaction transaction;
  for (const auto& view : page.keys) transaction.writes.emplace_back(lock::EraseKey{view.key});
  const auto on_finished = [&driver, ranges, done](const client::Finished& finished) {
    // After an expired session nothing was erased, and the next transaction opens a new session.
    if (reply_as<lock::Committed>(finished) || reply_as<lock::SessionExpired>(finished))
      return erase_ranges(driver, ranges, done);
    done(unfinished(finished.outcome));
  };
  driver.begin(lock::Operation(std::move(transaction)), kReplyTimeout, on_finished);
}

}  // namespace

std::vector<lock::KeyRange> ranges_of_database(const std::string& database_prefix) {
  if (!database_prefix.empty()) return {lock::beginning_with(database_prefix)};
  const auto others = lock::beginning_with(std::string(kDatabasePrefix));
  return {lock::KeyRange{{}, others.first}, lock::KeyRange{others.end, {}}};
}

void erase_ranges(client::Driver& driver, std::vector<lock::KeyRange> ranges,
                  const std::function<void(const Reply&)>& done) {
  if (ranges.empty()) return done(ok());
  const lock::GetKeys query{ranges.front(), lock::kTransactionPartsMax, true};
  driver.begin(lock::Query(query), kReplyTimeout,
               [&driver, ranges = std::move(ranges), done](const client::Finished& finished) {
                 const auto* page = reply_as<lock::Keys>(finished);
                 if (!page) return done(unfinished(finished.outcome));
                 if (!page->keys.empty()) return erase_page(driver, *page, ranges, done);
                 erase_ranges(driver, {ranges.begin() + 1, ranges.end()}, done);
               });
}

}  // namespace redis
