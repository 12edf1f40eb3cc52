// lockctl kv export, kv import: copies keys to and from a file.
#include <map>
#include <nlohmann/json.hpp>

#include "cli/common/read_input.hpp"
#include "cli/lockctl/args/lock_flags.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/cluster/endpoints.hpp"
#include "cli/lockctl/cluster/one_shot.hpp"
#include "cli/lockctl/kv/keys.hpp"
#include "cli/lockctl/kv/verbs.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "core/base/encoding.hpp"
#include "core/holder/calls.hpp"
#include "core/json/parse.hpp"
#include "core/render/base64.hpp"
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
first. The keys are then written in batches, so repeat an import that has failed. A key that expires
gets the time that it had left at the export.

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
  std::uint64_t exported = 0, omitted = 0;
  const lock::GetKeys query{lock::beginning_with(global.full_name(wanted.prefix))};
  const int code =
      for_each_key(global, "kv export", query, wanted.consistency, [&](const lock::KeyView& view) {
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
  print_notice(
      global.quiet,
      "keys exported: " + std::to_string(exported) +
          (omitted == 0 ? "" : "; left out because they end with a session: " + std::to_string(omitted)));
  if (exported == 0) print_wildcard_hint(global.quiet, wanted.prefix);
  return cli::kYes;
}

// Throws UsageError.
std::string bytes_in(const nlohmann::json& line, const std::string& name) {
  const auto plain = line.find(name), encoded = line.find(name + "_base64");
  const auto given = plain != line.end() ? plain : encoded;
  if ((plain == line.end()) == (encoded == line.end()) || !given->is_string())
    throw UsageError("expected a string in either " + name + " or " + name + "_base64");
  const auto& text = given->get_ref<const std::string&>();
  const auto bytes = given == plain ? text : render::from_base64(text);
  if (!bytes) throw UsageError(name + "_base64 is not base64");
  return *bytes;
}

lock::PutKey put_of(const std::string& text, const Global& global) {
  constexpr std::size_t kValuesMax = 64;
  const auto parsed = bounded_json::parse(text, kValuesMax);
  if (!parsed || !parsed->is_object())
    throw UsageError(R"(expected a line of `lockctl kv export`, such as {"key": "a", "value": "b"})");
  const auto& line = parsed.value();
  lock::PutKey put;
  put.key = read_key(bytes_in(line, "key"), global);
  put.value = base::Bytes(bytes_in(line, "value"));
  if (2 * put.key.size() + put.value.size() > lock::kTransactionBytesMax)
    throw UsageError("the value is too large for a key");
  if (const auto left = line.find("left_ms"); left != line.end() && !left->is_null()) {
    if (!left->is_number_unsigned() ||
        left->get<std::uint64_t>() > static_cast<std::uint64_t>(lock::kKeyTtlMax.count()))
      throw UsageError("left_ms is not a number of milliseconds");
    put.ttl = lock::Millis(std::max<std::int64_t>(left->get<std::int64_t>(), 1));
  }
  return put;
}

using Puts = std::map<std::string, lock::PutKey>;

// The last line of a key counts. Throws UsageError.
Puts read_puts(const std::string& path, const Global& global) {
  constexpr std::size_t kImportBytesMax = std::size_t{4} << 30;
  auto bytes = cli::read_input(path, kImportBytesMax);
  if (!bytes) throw UsageError(bytes.error());
  if (bytes->size() == kImportBytesMax) throw UsageError("the input exceeds 4 GiB; import it in parts");
  auto decoded = base::to_utf8(std::move(bytes).value());
  if (!decoded) throw UsageError(cli::input_name(path) + " " + decoded.error());
  auto& text = decoded.value();
  base::convert_lone_returns(text);
  Puts puts;
  for (std::size_t begin = 0, number = 1; begin < text.size(); ++number) {
    const auto line = text.substr(begin, text.find('\n', begin) - begin);
    begin += line.size() + 1;
    if (line.find_first_not_of(" \t\r") == std::string::npos) continue;
    try {
      const auto put = put_of(line, global);
      puts.insert_or_assign(put.key, put);
    } catch (const UsageError& error) {
      throw UsageError(cli::input_name(path) + ":" + std::to_string(number) + ": " + error.what() +
                       "; nothing was written");
    }
  }
  return puts;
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
  Puts puts;
  try {
    puts = read_puts(wanted.path, global);
  } catch (const UsageError& error) {
    return fail(error.what(), cli::kUsage);
  }
  // An export that has failed also prints nothing.
  if (puts.empty()) return fail(cli::input_name(wanted.path) + " has no keys", cli::kNo);
  const auto endpoints = find_endpoints(global);
  if (!endpoints) return fail(endpoints.failure(), cli::kUsage);
  const std::uint64_t total = puts.size();
  // The conditions alone would cost a request for each key that exists.
  if (wanted.only_new) {
    const lock::GetKeys present{{puts.begin()->first, puts.rbegin()->first + '\0'}, 0, true};
    const int listed = for_each_key(global, "kv import", present, lock::Consistency::linearizable,
                                    [&](const lock::KeyView& view) { puts.erase(view.key); });
    if (listed != cli::kYes) return listed;
  }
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
