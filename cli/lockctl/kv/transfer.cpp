// lockctl kv export, kv import: copies keys to and from a file.
#include <nlohmann/json.hpp>

#include "cli/common/read_input.hpp"
#include "cli/lockctl/args/lock_flags.hpp"
#include "cli/lockctl/cluster/endpoints.hpp"
#include "cli/lockctl/cluster/one_shot.hpp"
#include "cli/lockctl/kv/import_plan.hpp"
#include "cli/lockctl/kv/key_access.hpp"
#include "cli/lockctl/kv/keys.hpp"
#include "cli/lockctl/kv/verbs.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "core/holder/calls.hpp"
#include "core/render/key_json.hpp"
#include "core/render/reply_json.hpp"

namespace lockctl {
namespace {

constexpr const char* kExportHelp = R"(
Print one line of JSON for each key that you may see: key and value, which are named key_base64 and
value_base64 if they are not UTF-8, and left_ms if the key expires. Keys that end with a session are
left out. Many keys are read page by page, so they may be from different moments.

Examples:
  # Save the keys that begin with config/
  lockctl kv export config/ >config.jsonl)";

constexpr const char* kImportHelp = R"(
Write the keys of `lockctl kv export`, and leave all others as they are. The whole file is checked
first, also against your permissions and the quotas that you may see. The keys are then written in
batches, so repeat an import that has failed. A key that expires gets the time that it had left.

Examples:
  # Write all keys of the file
  lockctl kv import config.jsonl

  # Copy only the keys that are missing from another cluster
  lockctl --config old.toml kv export | lockctl kv import --new -

Exit codes:
  0  Every key was written or, with --new, exists
  1  The input has no keys

JSON output:
  written, skipped (the number of keys that --new has left as they are))";

struct ExportKeys {
  std::string prefix;
  lock::Consistency consistency;
};

int execute(const Global& global, const ExportKeys& wanted) {
  lock::PolicyView policy;
  const OneShot request{"kv export", lock::Query(lock::GetPolicy{}), {}, wanted.consistency};
  if (const int code = read_reply(global, request, policy); code != cli::kYes) return code;
  const std::vector whole{lock::beginning_with(global.full_name(wanted.prefix))};
  auto parts = KeyAccess(policy).visible_parts(whole.front());
  // The servers refuse a caller that may see nothing.
  if (parts.empty()) parts = whole;
  std::uint64_t exported = 0, omitted = 0;
  for (const auto& part : parts) {
    const int code =
        for_each_key(global, "kv export", {part}, wanted.consistency, [&](const lock::KeyView& view) {
          if (view.key.starts_with(lock::kMessageKeys)) return;
          if (view.session) return void(++omitted);
          nlohmann::json line;
          render::add_bytes(line, "key", global.short_name(view.key));
          render::add_bytes(line, "value", view.value.view());
          if (view.left) line["left_ms"] = std::max<std::int64_t>(view.left->count(), 1);
          print(render::json_line(line));
          ++exported;
        });
    if (code != cli::kYes) return code;
  }
  print_notice(
      global.quiet,
      "keys exported: " + std::to_string(exported) + (parts == whole ? "" : ", only those that you may see") +
          (omitted == 0 ? "" : "; left out because they end with a session: " + std::to_string(omitted)));
  if (exported == 0) print_wildcard_hint(global.quiet, wanted.prefix);
  return cli::kYes;
}

struct ImportKeys {
  std::string path;
  bool only_new;
};

class Import {
 public:
  Import(const Global& global, const std::vector<std::string>& endpoints, bool only_new)
      : global_(global), cluster_(endpoints, kSessionTtl, "kv import"), only_new_(only_new) {}

  // Returns the exit code.
  int write(Puts puts) {
    for (auto parts = kPartsMax; !puts.empty();) {
      const auto transaction = first_batch(puts, parts);
      const OneShot request{"kv import", lock::Operation(transaction)};
      const auto outcome = cluster_.ask(request.question, global_.timeout).outcome;
      const auto* refused = holder::reply_as<lock::Refused>(outcome);
      const auto count = transaction.writes.size();
      if (holder::reply_as<lock::Committed>(outcome) != nullptr) {
        puts.erase(puts.begin(), std::next(puts.begin(), static_cast<std::ptrdiff_t>(count)));
        written_ += count;
        parts = std::min(2 * parts, kPartsMax);
      } else if (const auto* conflict = holder::reply_as<lock::Conflict>(outcome);
                 conflict && puts.contains(conflict->key)) {
        puts.erase(conflict->key);
      } else if (refused != nullptr && refused->code == lock::Code::keys_in_several_groups && count > 1) {
        parts = count / 2;
      } else {
        return conclude(global_, request, cluster_, outcome, unexpected);
      }
    }
    cluster_.dismiss();
    return cli::kYes;
  }
  std::uint64_t written() const { return written_; }

 private:
  // A condition is a part too.
  static constexpr std::size_t kPartsMax = lock::kTransactionPartsMax / 2;

  lock::Transaction first_batch(const Puts& puts, std::size_t parts) const {
    lock::Transaction transaction;
    std::size_t bytes = 0;
    for (const auto& [key, put] : puts) {
      bytes += 2 * key.size() + put.value.size();
      if (transaction.writes.size() == parts ||
          (bytes > lock::kTransactionBytesMax / 2 && !transaction.writes.empty()))
        break;
      if (only_new_) transaction.keys.push_back({key, lock::Revision(0)});
      transaction.writes.emplace_back(put);
    }
    return transaction;
  }

  const Global& global_;
  ClusterClient cluster_;
  bool only_new_;
  std::uint64_t written_ = 0;
};

int execute(const Global& global, const ImportKeys& wanted) {
  auto read = read_puts(wanted.path, global);
  if (!read) return fail(read.error(), cli::kUsage);
  auto& puts = read.value();
  // An export that has failed also prints nothing.
  if (puts.empty()) return fail(cli::input_name(wanted.path) + " has no keys", cli::kNo);
  const auto endpoints = find_endpoints(global);
  if (!endpoints) return fail(endpoints.failure(), cli::kUsage);
  const std::uint64_t total = puts.size();
  if (const int code = plan_import(global, puts, wanted.only_new); code != cli::kYes) return code;
  Import import(global, endpoints.value(), wanted.only_new);
  const int code = import.write(std::move(puts));
  const auto written = import.written();
  print_notice(global.quiet, "keys imported: " + std::to_string(written) + " of " + std::to_string(total) +
                                 (code == cli::kYes && written < total ? "; the others exist" : ""));
  if (code == cli::kYes && global.output == Output::json)
    print(render::json_line({{"written", written}, {"skipped", total - written}}));
  return code;
}

struct ExportFlags {
  std::string prefix;
  ConsistencyFlags consistency;

  void declare(Flags& flags) {
    flags.optional_operand("PREFIX", prefix, "Export only the keys that begin with this text");
    consistency.declare(flags);
  }
  Action read(const Global& global) const {
    const auto level = consistency.read();
    return action_for(global, ExportKeys{prefix, level});
  }
};

struct ImportFlags {
  std::string path;
  bool only_new = false;

  void declare(Flags& flags) {
    flags.operand("FILE", path, "Output of `lockctl kv export`, or - for standard input");
    flags.toggle("--new", only_new, "Write only the keys that do not exist");
  }
  Action read(const Global& global) const {
    return action_for(global, ImportKeys{path.starts_with('@') ? path.substr(1) : path, only_new});
  }
};

}  // namespace

Verb kv_export_verb() {
  return {.name = "export",
          .about = "Print keys and values for `kv import`",
          .help = std::string(kExportHelp) + "\n" + kConsistencyHelp,
          .declare = declare<ExportFlags>};
}

Verb kv_import_verb() {
  return {.name = "import",
          .about = "Write the keys of `kv export`",
          .help = kImportHelp,
          .declare = declare<ImportFlags>};
}

}  // namespace lockctl
