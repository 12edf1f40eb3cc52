#include "core/redis/flush.hpp"

#include "core/redis/commands/commands.hpp"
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

std::optional<Reply> check_flush(const Arguments& args) {
  const auto mode = subcommand_of(args);
  if (args.size() == 1 || (args.size() == 2 && (mode == "SYNC" || mode == "ASYNC"))) return std::nullopt;
  return syntax_error();
}

Reply flush_buffer(TransactionBuffer& buffer, const Arguments& args) {
  if (auto invalid = check_flush(args)) return *invalid;
  const auto selected = buffer.database_prefix();
  const bool erases_all = to_upper(args.front()) == "FLUSHALL";
  for (int database = 0; database < kDatabases; ++database) {
    buffer.select(prefix_of_database(database));
    if (!erases_all && buffer.database_prefix() != selected) continue;
    const auto names = buffer.keys_with_prefix("");
    for (const auto& name : names) {
      if (!buffer.has(name)) throw TransactionBuffer::Missing{.key = name, .others = names};
      buffer.erase(name);
    }
  }
  buffer.select(selected);
  return ok();
}

}  // namespace redis
