// A backup that is read in chunks must give the same parts as the whole, and accepted input must be written
// back to the same bytes. The first byte sets the chunk size.
#include "core/state/snapshot/backup.hpp"

#include <algorithm>

#include "tests/fuzz/targets.hpp"

namespace fuzz {
namespace {

struct Content {
  std::string written;  // the parts, encoded again
  std::string error;
  bool operator==(const Content&) const = default;
};

std::string encode_part(wire::BackupWriter& writer, const wire::BackupReader::Part& part) {
  if (const auto* head = base::get_if<wire::BackupHead>(&part)) return writer.begin(*head);
  if (const auto* bytes = base::get_if<base::Bytes>(&part)) return writer.piece(bytes->view());
  return writer.end();
}

Content read_backup(std::string_view file, std::size_t chunk) {
  wire::BackupReader reader;
  wire::BackupWriter writer;
  Content content;
  while (!file.empty()) {
    reader.feed(file.substr(0, chunk));
    file.remove_prefix(std::min(chunk, file.size()));
    for (;;) {
      const auto part = reader.next();
      if (!part.ok()) return {content.written, part.error()};
      if (!part.value()) break;
      content.written += encode_part(writer, *part.value());
    }
  }
  if (const auto whole = reader.finish(); !whole) content.error = whole.error();
  return content;
}

}  // namespace

bool backup(std::string_view bytes) {
  if (bytes.empty()) return false;
  const auto file = bytes.substr(1);
  const auto whole = read_backup(file, file.size() + 1);
  CHECK(read_backup(file, 1 + static_cast<unsigned char>(bytes[0])) == whole);
  CHECK(file.starts_with(whole.written));
  if (whole.error.empty()) CHECK(whole.written == file);
  return whole.error.empty();
}

const Registration kBackupTarget({
    {.name = "backup", .run = backup, .cost = 2},
});

}  // namespace fuzz
