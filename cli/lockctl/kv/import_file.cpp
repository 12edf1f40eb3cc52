#include "cli/lockctl/kv/import_file.hpp"

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <sstream>

#include "cli/common/read_input.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/kv/keys.hpp"
#include "core/base/encoding.hpp"
#include "core/json/parse.hpp"
#include "core/render/base64.hpp"
#include "net/os/memory.hpp"

namespace lockctl {
namespace {

constexpr std::size_t kImportBytesMax = std::size_t{4} << 30;
// This limits a line, and also a whole input in UTF-16, which cannot be divided at the byte of a line feed.
constexpr std::size_t kImportLineBytesMax = 64U << 20;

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
  if (const auto fits = lock::check(lock::Transaction{{{put.key, {}}}, {}, {put}}); !fits)
    throw UsageError(fits.error());
  if (const auto left = line.find("left_ms"); left != line.end() && !left->is_null()) {
    if (!left->is_number_unsigned() ||
        left->get<std::uint64_t>() > static_cast<std::uint64_t>(lock::kKeyTtlMax.count()))
      throw UsageError("left_ms is not a number of milliseconds");
    put.ttl = lock::Millis(std::max<std::int64_t>(left->get<std::int64_t>(), 1));
  }
  return put;
}

class ImportReader {
 public:
  ImportReader(const std::string& path, const Global& global)
      : name_(cli::input_name(path)), global_(global) {}

  base::Status add_block(std::string_view block) {
    bytes_ += block.size();
    if (bytes_ > kImportBytesMax) return too_large();
    if (pending_.size() + block.size() > kImportLineBytesMax) {
      return base::Error{name_ + ": a line, or an input that is not UTF-8, can have at most " +
                         std::to_string(kImportLineBytesMax >> 20) +
                         " MiB; expected `lockctl kv export`'s output"};
    }
    pending_ += block;
    const bool is_utf16 = std::string_view(pending_).substr(0, 4).find('\0') != std::string_view::npos;
    if (is_utf16 || block.find('\n') == std::string_view::npos) return base::Done{};
    return add_lines(pending_.rfind('\n') + 1);
  }
  base::Result<Puts> finish() {
    if (const auto status = add_lines(pending_.size()); !status) return status.failure();
    return std::move(puts_);
  }
  base::Error too_large() const {
    return {name_ + " exceeds " + std::to_string(kImportBytesMax >> 30) + " GiB; import it in parts"};
  }

 private:
  base::Status add_lines(std::size_t bytes) {
    auto text = base::to_utf8(pending_.substr(0, bytes));
    pending_.erase(0, bytes);
    if (!text) return base::Error{name_ + " " + text.error()};
    base::convert_lone_returns(text.value());
    std::istringstream lines(std::move(text).value());
    for (std::string line; std::getline(lines, line);) {
      ++number_;
      try {
        if (line.find_first_not_of(" \t\r") != std::string::npos) add(put_of(line, global_));
      } catch (const UsageError& error) {
        return base::Error{name_ + ":" + std::to_string(number_) + ": " + error.what() +
                           "; nothing was written"};
      }
    }
    return base::Done{};
  }
  // Throws UsageError.
  void add(const lock::PutKey& put) {
    memory_ += 2 * (sizeof put + put.key.size()) + put.value.size();
    if (memory_ > memory_max_) {
      throw UsageError("the keys exceed " + std::to_string(memory_max_ >> 20) +
                       " MiB, which is half of the usable memory; import them in parts");
    }
    puts_.insert_or_assign(put.key, put);
  }

  const std::string name_;
  const Global& global_;
  const std::size_t memory_max_ = net::usable_memory() / 2;
  std::string pending_;  // after the last line that was added
  std::size_t bytes_ = 0;
  std::size_t number_ = 0;  // of that line
  std::size_t memory_ = 0;
  Puts puts_;
};

}  // namespace

base::Result<Puts> read_puts(const std::string& path, const Global& global) {
  ImportReader reader(path, global);
  std::error_code error;
  const auto size = std::filesystem::file_size(path == "-" ? "/dev/stdin" : path, error);
  if (!error && size > kImportBytesMax) return reader.too_large();
  base::Status added = base::Done{};
  const auto read = cli::read_blocks(path, [&](std::string_view block) {
    added = reader.add_block(block);
    return added.ok();
  });
  if (!read) return read.failure();
  if (!added) return added.failure();
  return reader.finish();
}

}  // namespace lockctl
