// A backup that is cut anywhere gives the parts that the whole one gives, and what is accepted is written to
// the same bytes. The first byte says how it is cut.
#include "core/state/snapshot/backup.hpp"

#include <algorithm>

#include "tests/fuzz/targets.hpp"

namespace fuzz {
namespace {

struct Content {
  std::string written;  // anew
  std::string error;
  bool operator==(const Content&) const = default;
};

std::string write_anew(wire::BackupWriter& writer, const wire::BackupReader::Part& part) {
  if (const auto* head = base::get_if<wire::BackupHead>(&part)) return writer.begin(*head);
  if (const auto* piece = base::get_if<base::Bytes>(&part)) return writer.piece(piece->view());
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
      content.written += write_anew(writer, *part.value());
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
